// Recognizes misspelled names, regardless of case.

const MAX_EDITS = 2;

/** Returns whether at most two inserted, removed or replaced characters separate two names. */
export function resembles(name: string, known: string): boolean {
  return Math.abs(name.length - known.length) <= MAX_EDITS && distance(name, known) <= MAX_EDITS;
}

/** Returns the known name that the fewest edits separate from `name`. */
export function closest(name: string, known: readonly string[]): string {
  return known.reduce((best, next) => (distance(name, next) < distance(name, best) ? next : best));
}

/** Returns the Levenshtein distance. */
function distance(a: string, b: string): number {
  const columns = [...b.toUpperCase()];
  let row = columns.map((_, j) => j + 1);
  for (const [i, letter] of [...a.toUpperCase()].entries()) {
    let [diagonal, left] = [i, i + 1];
    row = row.map((above, j) => {
      left = Math.min(above + 1, left + 1, diagonal + Number(letter !== columns[j]));
      diagonal = above;
      return left;
    });
  }
  return row.at(-1) ?? a.length;
}
