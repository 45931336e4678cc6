/**
 * Short texts on a full disk, which has no block for content but still takes names. The file stays empty, and its text
 * is spelled by the names of further hard links to it.
 */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'

const inodeOf = (file: string): bigint | undefined => fs.statSync(file, { bigint: true, throwIfNoEntry: false })?.ino

function partsOf(file: string): string[] {
  const [directory, inode] = [path.dirname(file), inodeOf(file)]
  return fs
    .readdirSync(directory)
    .flatMap((name) => (name.startsWith('console=') ? path.join(directory, name) : []))
    .filter((part) => inodeOf(part) === inode)
    .sort()
}

/** Atomic. Throws EEXIST if the file exists. */
export function createBlockless(file: string, text: string): void {
  const stem = path.join(path.dirname(file), `console=${randomBytes(4).toString('hex')}`)
  const chunks =
    Buffer.from(text)
      .toString('base64url')
      .match(/.{1,200}/g) ?? []
  const parts = chunks.map((chunk, index) => `${stem}${index.toString(36)}=${chunk}`)
  const [first = stem, ...others] = parts
  try {
    fs.writeFileSync(first, '', { mode: 0o600 })
    for (const link of [...others, file]) fs.linkSync(first, link)
  } catch (error) {
    for (const part of parts) fs.rmSync(part, { force: true })
    throw error
  }
}

/** Also reads an ordinary file. */
export function readBlockless(file: string): string {
  const spelled = (): string[] => partsOf(file).map((part) => part.slice(part.lastIndexOf('=') + 1))
  return fs.readFileSync(file, 'utf8') || Buffer.from(spelled().join(''), 'base64url').toString()
}

/** Also removes an ordinary file. Never throws. */
export function removeBlockless(file: string): void {
  try {
    for (const each of [file, ...partsOf(file)]) fs.rmSync(each, { force: true })
  } catch {
    // The disk has become read-only. Readers check whether the file's process still runs.
  }
}
