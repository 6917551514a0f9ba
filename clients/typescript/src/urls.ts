/** Parses an HTTP URL. The error does not repeat it, because it may contain an API key. */
export function readUrl(name: string, text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url || !['http:', 'https:'].includes(url.protocol)) {
    throw new TypeError(`${name} must be a URL that starts with http:// or https://`);
  }
  return url;
}
