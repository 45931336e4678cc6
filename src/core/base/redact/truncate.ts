/** The redactor knows a URL's login only by the `@` after it, and these tokens only by their length. */
const SPLIT_SECRET = /(:\/\/|\b(?:md5|hv[sbr]\.|eyJ))[^\s"]{1,512}$/

/** Bounds a text that has yet to be redacted. A URL or token that the cut would split loses its rest. */
export const truncate = (text: string, max: number): string =>
  text.length > max ? text.slice(0, max).replace(SPLIT_SECRET, '$1…') : text
