/** Damage to the files of one member's log, drawn at random: what disks, people and restored backups do to them. */
import fs from 'node:fs'
import path from 'node:path'
import type { Random } from '#core/base'

const KINDS = ['flip', 'cut', 'zeros', 'missing', 'swapped', 'old'] as const
/** Of the damage, the share that befalls one segment; the rest befalls any file, or all segments alike. */
const ONE_SEGMENT_SHARE = 0.6
const ANY_FILE_SHARE = 0.2

export interface Sources {
  /** The same folder as it was earlier. */
  readonly older: string
  /** The folder of another member. */
  readonly other: string
}

const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.integer(0, items.length)] as Item
const isSegment = (name: string): boolean => /^segment-\d+\.log$/.test(name)

/** Bytes that are in use, mostly: a segment ends in zeros. */
function placeIn(bytes: Buffer, random: Random): number {
  let used = bytes.length
  while (used > 1 && bytes[used - 1] === 0) used -= 1
  return random.integer(0, random.next() < 0.8 ? used : bytes.length)
}

/** Puts `source` in the place of `file`; where there is no such source, the file is gone. */
function replace(file: string, source: string): void {
  fs.rmSync(file)
  if (fs.existsSync(source)) fs.copyFileSync(source, file)
}

/** Damages one file, or all segments in one way; says what it did. */
export function damageLog(directory: string, { older, other }: Sources, random: Random): string {
  const names = fs
    .readdirSync(directory)
    .filter(
      (name) =>
        fs.statSync(path.join(directory, name)).isFile() && !name.endsWith('.new') && name !== 'credentials.json',
    )
    .sort()
  const segments = names.filter(isSegment)
  const draw = random.next()
  const targets =
    draw < ONE_SEGMENT_SHARE
      ? [pick(random, segments)]
      : draw < ONE_SEGMENT_SHARE + ANY_FILE_SHARE
        ? [pick(random, names)]
        : segments
  const kind = pick(random, KINDS)
  const swappedWith = pick(random, [other, directory])
  for (const name of targets) {
    const file = path.join(directory, name)
    const bytes = fs.readFileSync(file)
    const at = placeIn(bytes, random)
    switch (kind) {
      case 'flip':
        bytes[at] = (bytes[at] as number) ^ (1 << random.integer(0, 8))
        fs.writeFileSync(file, bytes)
        break
      case 'cut':
        fs.truncateSync(file, at)
        break
      case 'zeros':
        fs.writeFileSync(file, bytes.fill(0, at))
        break
      case 'missing':
        fs.rmSync(file)
        break
      case 'swapped':
        replace(file, path.join(swappedWith, swappedWith === other ? name : pick(random, segments)))
        break
      case 'old':
        replace(file, path.join(older, name))
        break
    }
  }
  return `${kind}: ${targets.join(', ')}`
}
