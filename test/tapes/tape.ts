/** What members and hosts replied during one situation, and what a writer experienced. Times are Unix milliseconds. */
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { brotliCompress, brotliDecompressSync, constants } from 'node:zlib'
import type { Target } from '#contract/engines'

/** Relative to the checkout. A new tape waits in `fresh` until its replay has agreed with its live run. */
export const FOLDERS = { accepted: 'test/tapes/recorded', fresh: 'test-results/tapes' }
export const EXTENSION = '.json.br'
/** The clusters of a setup name it as their password file. */
export const PASSWORD_FILE = 'password'
/** Replaces every password. */
export const REDACTED_PASSWORD = 'not-on-tape'

/** `rejected`: the peer returned an error. `broken`: the connection failed. `unanswered`: the client gave up. */
export type Outcome = 'connected' | 'replied' | 'rejected' | 'broken' | 'unanswered'

export interface Sample {
  readonly sentMs: number
  endMs: number
  outcome: Outcome
  /** The encoded reply or error. */
  text: string
}

/** By peer, then by request, in the order of sending. */
export type Samples<Each = Sample> = Record<string, Record<string, Each[]>>

/** `stampMs` is the time that the line itself states. */
export type LogLine = readonly [writtenMs: number, stampMs: number | null, text: string]

/** A cluster that is attached by its address, without host access. */
export interface Attachment {
  readonly target: Target
  /** The addresses of all members before the fault, which a console that attaches late is given. */
  readonly endpoints: readonly string[]
  /** What differs from the default rules. */
  readonly rules: readonly { readonly code: string; readonly enabled?: boolean; readonly pendingForMs?: number }[]
}

/** The sections of a configuration file, or a cluster to attach. */
export type Setup = { readonly clusters: readonly object[]; readonly settings?: object } | Attachment

/** The phases of a situation. `heal` ends the judged time, even if the fault is never repaired. */
export type Cue = 'start' | 'fault' | 'injected' | 'attach' | 'heal' | 'reopen' | 'end'

/** See `Situation` in the tables of `agreement`. */
export interface Row {
  readonly writes: 'accepted' | 'partial' | 'refused'
  readonly mayBeReader?: boolean
  readonly canLose?: number
  readonly alerts: readonly string[]
  readonly passing?: readonly string[]
  readonly severities: readonly string[]
  readonly steps: readonly string[]
  readonly followsRestart?: true
  /** What is true instead for a console that attaches late, and why. */
  readonly late?: { readonly because: string } & Partial<Pick<Row, 'alerts' | 'severities' | 'steps'>>
}

/** What was injected. It is stated before the recording, and never taken from Quorate's output. */
export interface Truth {
  readonly isHarmless?: true
  /** The right cause first. The others are true, but stop short of it. Omitted if no kind of cause describes it. */
  readonly causes?: readonly string[]
  /** The situation states no cause, so none is graded. */
  readonly ignoresCause?: true
  /** The row of an `agreement` table. Real writes have confirmed it until `heal`, and nothing was repaired. */
  readonly row?: Row
  /** Clients cannot log in, and nothing else fails. A console that has not seen them write may only quote that. */
  readonly failsOnlyLogins?: true
  /** The next steps that help. Omitted if they are not judged. */
  readonly steps?: readonly string[]
  /** Matches the log line that tells an operator what is wrong. */
  readonly decisiveLine?: RegExp
  /** The writer suffered while a leader responded. Matches an English statement that names the injected fault. */
  readonly culprit?: RegExp
  /** Matches a statement about a harmless disturbance at the same time. */
  readonly bystander?: RegExp
  /** Every mode is graded by `culprit` alone, and only a watching and a late console are replayed. */
  readonly hasOnlyCulprit?: true
  /** The fault delays replies, so each takes as long as it did live. */
  readonly keepsDelays?: true
  /** A process ended abruptly, or could not start. A console that was closed must report that. */
  readonly isCrash?: true
  /** Whether the primary returned without data that it had replicated. Omitted if that is not graded. */
  readonly losesData?: boolean
  /** The transcript of `watched` also has the report of activity during the fault. */
  readonly showsActivity?: true
  /** Members fail one after another, with writes in between, so each failure may have its own incident. Default: 1. */
  readonly faultCount?: number
}

export interface WriterRecord {
  readonly acknowledgedMs: readonly number[]
  /** The members that acknowledged writes, in order. */
  readonly primaries?: readonly string[]
  /** Acknowledged, and missing at the end. Omitted if they could not be counted. */
  readonly lost?: number
}

export interface Tape {
  readonly setup: Setup
  readonly cues: Readonly<Record<Cue, number>>
  readonly samples: Samples
  /** By host, then by file. */
  readonly logs: Readonly<Record<string, Record<string, readonly LogLine[]>>>
  /** Null if no client wrote continuously. */
  readonly writer: WriterRecord | null
  /** The conclusions of the live console at `heal`. */
  readonly live: readonly string[]
  /** Only for a tape that has no entry in `situations/`. */
  readonly truth?: Truth
}

/** A whole text, or the numbers in which it differs from the previous one, by their position. */
type Delta = string | Record<number, string>
type PackedSample = readonly [afterMs: number, tookMs: number, outcome: Outcome, delta: Delta]

const tokensOf = (text: string): string[] => text.split(/(\d+(?:\.\d+)?(?:e[-+]\d+)?)/)

function pack(samples: readonly Sample[]): PackedSample[] {
  let tokens: string[] = []
  return samples.map(({ sentMs, endMs, outcome, text }, at) => {
    const previous = tokens
    tokens = tokensOf(text)
    const changed: Delta = {}
    const isAlike = tokens.length === previous.length
    if (isAlike) for (const [index, token] of tokens.entries()) if (token !== previous[index]) changed[index] = token
    return [sentMs - (samples[at - 1]?.sentMs ?? 0), endMs - sentMs, outcome, isAlike ? changed : text]
  })
}

function unpack(packed: readonly PackedSample[]): Sample[] {
  let tokens: string[] | undefined
  let text = ''
  let sentMs = 0
  return packed.map(([afterMs, tookMs, outcome, delta]) => {
    if (typeof delta === 'string') {
      text = delta
      tokens = undefined
    } else if (Object.keys(delta).length > 0) text = Object.assign((tokens ??= tokensOf(text)), delta).join('')
    sentMs += afterMs
    return { sentMs, endMs: sentMs + tookMs, outcome, text }
  })
}

export const mapValues = <From, To>(record: Record<string, From>, map: (value: From) => To): Record<string, To> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value)]))

export async function saveTape(file: string, tape: Tape): Promise<void> {
  const json = JSON.stringify({ ...tape, samples: mapValues(tape.samples, (requests) => mapValues(requests, pack)) })
  const params = { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_LGWIN]: 24 }
  await writeFile(file, await promisify(brotliCompress)(json, { params }))
}

export function loadTape(file: string): Tape {
  const tape = JSON.parse(brotliDecompressSync(readFileSync(file)).toString())
  const packed: Samples<PackedSample> = tape.samples
  return { ...tape, samples: mapValues(packed, (requests) => mapValues(requests, unpack)) }
}
