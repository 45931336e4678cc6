/** Whether every word of the query occurs in the texts. */
export function hasWords(query: string, texts: readonly string[]): boolean {
  const all = texts.join(' ').toLowerCase()
  return query
    .toLowerCase()
    .split(/\s+/)
    .every((word) => all.includes(word))
}
