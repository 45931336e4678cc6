/** Names and chooses the variants. A name is `TAPE/WAY/KIND/SEED`, and says all that is needed to run one. */
import { crc32 } from 'node:zlib'
import { seededRandom, type Random } from '#core/base'
import { SITUATIONS } from '../situations'
import { pick, type Changes, type Way } from './change'
import { LOAD } from './load'
import { NOISE } from './noise'
import { ORDER } from './order'
import { REMOVAL } from './removal'
import { REPLIES } from './replies'

export const CHANGES: Changes = {
  unchanged: { row: 'unchanged', ways: ['files'], apply: ({ tape }) => ({ tape, description: 'Nothing is changed.' }) },
  ...NOISE,
  ...REMOVAL,
  ...REPLIES,
  ...ORDER,
  ...LOAD,
}

export interface Variant {
  readonly tapeName: string
  readonly way: Way
  readonly kind: string
  readonly seed: number
}

/** Files cost a fifth of a replay, and a cut can fall in many places. */
const SEEDS_OF_FILES = { removal: 2, other: 1 }
/** The chance that a tape gets a replay with a certain kind of change. */
const SHARES = { situation: 0.45, agreement: 0.08 }

export const nameOf = ({ tapeName, way, kind, seed }: Variant): string => [tapeName, way, kind, seed].join('/')

export const randomFor = (name: string): Random => seededRandom(crc32(name))

/** Returns undefined if no variant has this name. */
export function variantNamed(name: string): Variant | undefined {
  const [tapeName = '', given, kind = '', seed = ''] = name.split('/')
  const way = CHANGES[kind]?.ways.find((each) => each === given)
  return way && /^\d+$/.test(seed) ? { tapeName, way, kind, seed: Number(seed) } : undefined
}

/** A tape's variants depend on no other tape. They share two modes, since each needs a replay of the unchanged tape. */
export function variantsOf(tapeName: string): Variant[] {
  if (SITUATIONS[tapeName]?.hasOnlyCulprit) return []
  const isAgreement = tapeName.endsWith('.agreement')
  const modes = isAgreement ? ['watched'] : ['late', pick(['watched', 'closed', 'closed'], randomFor(tapeName))]
  return Object.entries(isAgreement ? REPLIES : CHANGES).flatMap(([kind, { row, ways }]) => {
    const random = randomFor(`${tapeName}/${kind}`)
    const isReplayed = random.next() < (isAgreement ? SHARES.agreement : SHARES.situation)
    const way = pick(
      ways.filter((each) => modes.includes(each)),
      random,
    )
    const fileCount = ways.includes('files') ? SEEDS_OF_FILES[row === 'removal' ? row : 'other'] : 0
    return [
      ...Array.from({ length: fileCount }, (_, at): Variant => ({ tapeName, way: 'files', kind, seed: at + 1 })),
      ...(isReplayed && way ? [{ tapeName, way, kind, seed: 1 }] : []),
    ]
  })
}
