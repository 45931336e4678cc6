/**
 * Returns a function that takes text as it arrives, in pieces of any length, and calls `onLine` for each line that is
 * not empty. Never holds more than `charactersMax` of a line: the function returns false for a longer one, and should
 * not be called again.
 */
export function lineReader(charactersMax: number, onLine: (line: string) => void): (text: string) => boolean {
  let begun: string[] = []
  let characters = 0
  return (text) => {
    const parts = text.split('\n')
    for (const [i, part] of parts.entries()) {
      begun.push(part)
      characters += part.length
      if (characters > charactersMax) return false
      if (i === parts.length - 1) break
      const line = begun.join('')
      begun = []
      characters = 0
      if (line !== '') onLine(line)
    }
    return true
  }
}
