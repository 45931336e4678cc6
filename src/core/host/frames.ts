/** Finds what the script printed. A login shell may print anything before it, and a broken host anything at all. */
import { lineReader } from '../base'

export interface Frame {
  /** The line that it answers. */
  readonly asked: string
  /** Console clock: when its first line arrived. */
  readonly heardAtMs: number
  /** The clock of the host, as `date` printed it. */
  readonly clock: string
  readonly lines: readonly string[]
}

/** A host with 1,000 network interfaces prints 130 KB. */
const CHARACTERS_MAX = 256 * 1024

/**
 * Returns a function that takes text as it arrives. The function returns false if there is too much between two frames:
 * nothing more should be read then.
 */
export function frameReader(mark: string, onFrame: (frame: Frame) => void): (text: string, atMs: number) => boolean {
  let [characters, nowMs] = [0, 0]
  let begun: (Frame & { readonly lines: string[] }) | null = null
  const read = lineReader(CHARACTERS_MAX, (line) => {
    if (line.startsWith(`${mark} `)) {
      const [, asked = '', clock = ''] = line.split(' ')
      begun = { asked, heardAtMs: nowMs, clock, lines: [] }
    } else if (line !== mark) begun?.lines.push(line)
    else if (begun !== null) {
      onFrame(begun)
      begun = null
      characters = 0
    }
  })
  return (text, atMs) => {
    characters += text.length
    nowMs = atMs
    return read(text) && characters <= CHARACTERS_MAX
  }
}
