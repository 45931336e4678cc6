/** Reads lines of UTF-8 text from a stream. */
import { StringDecoder } from 'node:string_decoder'

/** A longer line aborts reading. No Maelstrom message comes near this size. */
export const LINE_CHARACTERS_MAX = 64 * 1024 * 1024

/** Resolves at the end of the stream, whose last line may lack a newline. Returns false if a line was too long. */
export async function readLines(
  stream: AsyncIterable<Buffer | string>,
  onLine: (line: string) => void,
): Promise<boolean> {
  const decoder = new StringDecoder('utf8')
  let pending: string[] = []
  let length = 0
  for await (const chunk of stream) {
    const lines = (typeof chunk === 'string' ? chunk : decoder.write(chunk)).split('\n')
    for (const [i, part] of lines.entries()) {
      pending.push(part)
      length += part.length
      if (length > LINE_CHARACTERS_MAX) return false
      if (i === lines.length - 1) break
      onLine(pending.join(''))
      pending = []
      length = 0
    }
  }
  onLine(pending.join(''))
  return true
}
