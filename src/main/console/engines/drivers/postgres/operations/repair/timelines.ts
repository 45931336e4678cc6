/** Where the histories of two servers part. Positions are decimal, since plans store them. Pure. */
import * as v from 'valibot'
import { lsn } from '../../columns'

export interface Switch {
  readonly timeline: number
  /** Where that timeline ends. */
  readonly at: string
}

export interface History {
  readonly timeline: number
  /** The timelines before it, oldest first. */
  readonly switches: readonly Switch[]
}

export interface Fork extends Switch {
  /** They part somewhere after `at`: both wrote on one timeline, or the leader's history is cut short. */
  readonly isTwin: boolean
}

export const parseLsn = (label: string | undefined): bigint => v.parse(lsn, label)

/** Parses a `.history` file. */
export const parseSwitches = (content: string): Switch[] =>
  Array.from(content.matchAll(/(?:^|\|)(\d+)\t([0-9A-F]+\/[0-9A-F]+)/gm), ([, timeline, at]) => ({
    timeline: Number(timeline),
    at: String(parseLsn(at)),
  }))

export const hex = (value: number | bigint): string => value.toString(16).toUpperCase().padStart(8, '0')

/** The name of a position's WAL segment, without the timeline. */
export const segmentOf = (at: bigint | string, segmentBytes: number): string =>
  hex(BigInt(at) >> 32n) + hex((BigInt(at) & 0xffff_ffffn) / BigInt(segmentBytes))

/** Null if the member is a standby on the leader's timeline. */
export function forkOf(whole: History, leader: History, wasPrimary: boolean): Fork | null {
  // Patroni can be set to publish only the last switches.
  const first = leader.switches[0]?.timeline ?? leader.timeline
  const own = { ...whole, switches: whole.switches.filter(({ timeline }) => timeline >= first) }
  if ((own.switches[0] ?? own).timeline !== first) return { timeline: own.timeline, at: '0', isTwin: true }
  const timelineAt = ({ switches, timeline }: History, i: number): number => switches[i]?.timeline ?? timeline
  for (let i = 0; ; i += 1) {
    const [one, other, timeline] = [own.switches[i]?.at, leader.switches[i]?.at, timelineAt(own, i)]
    const [at] = [one, other].filter((each) => each !== undefined).sort((a, b) => Number(BigInt(a) - BigInt(b)))
    if (at === undefined) return wasPrimary ? { timeline, at: own.switches.at(-1)?.at ?? '0', isTwin: true } : null
    if (one !== other || timelineAt(own, i + 1) !== timelineAt(leader, i + 1)) return { timeline, at, isTwin: false }
  }
}
