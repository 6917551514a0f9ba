// Recognizes misspelled names, regardless of case.

const MAX_EDITS = 2;

/** Returns whether a few inserted, removed or replaced characters separate two names. */
export function resembles(name: string, known: string, maxEdits: number = MAX_EDITS): boolean {
  const edits = Math.min(maxEdits, MAX_EDITS);
  return Math.abs(name.length - known.length) <= edits && distance(name, known) <= edits;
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
