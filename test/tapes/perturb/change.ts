/** A change to a tape, or to the log files that somebody brings from it. */
import type { Random } from '#core/base'
import type { Mode } from '../modes'
import type { LogLine, Tape } from '../tape'

/** What each row demands is in docs/internals/tapes.md. */
export const ROWS = ['unchanged', 'noise', 'removal', 'order', 'load'] as const
export type Row = (typeof ROWS)[number]

/** `files`: no console runs, and the logs go through `diagnose --logs`. */
export type Way = Extract<Mode, 'watched' | 'late' | 'closed'> | 'files'

export interface Original {
  readonly name: string
  readonly tape: Tape
  readonly way: Way
}

export interface Changed {
  readonly tape: Tape
  readonly description: string
  /** The harmless lines that were added. */
  readonly added?: readonly LogLine[]
}

export interface Change {
  readonly row: Row
  readonly ways: readonly Way[]
  /** Returns null if the tape has nothing to which the change applies. */
  apply(original: Original, random: Random): Changed | null
}

/** By kind. */
export type Changes = Readonly<Record<string, Change>>

export const CONSOLE_WAYS: readonly Way[] = ['watched', 'late', 'closed']
export const ALL_WAYS: readonly Way[] = [...CONSOLE_WAYS, 'files']

export const pick = <Item>(items: readonly Item[], random: Random): Item | undefined =>
  items[Math.floor(random.next() * items.length)]

export const secondsAfterFault = ({ cues }: Pick<Tape, 'cues'>, atMs: number): string =>
  `${((atMs - cues.fault) / 1_000).toFixed(1)} s`
