/** What the adapters need of the recorder and the player. Each adapter serves both, so their keys cannot differ. */
import type { Service } from '#contract/operation-settings'
import type { Page } from '#console/alerting/health/receivers/page'
import type { Selection } from '#console/hosts/places/log-source'
import type { Outcome, Sample } from './tape'

export interface Playback {
  /** Moves a reading of the peer's clock to the present, and keeps the offset that the recording proves. */
  retime(clockMs: number, resolutionMs?: number): number
  /** Returns the peer's latest encoded reply to any request that starts like this. */
  latest(prefix: string): string | undefined
}

export interface Exchange<Reply> {
  /** The protocol and the address. */
  readonly peer: string
  /** Without secrets and random parts. */
  readonly request: string
  /** Whether a recorded error is about this request's login or about another. Undefined if it is about none. */
  readonly concernsLogin?: (error: string) => boolean | undefined
  /** `connect` opens a `session`, and a `script` runs on a host. Omitted for a request that connects by itself. */
  readonly role?: 'connect' | 'session' | 'script'
  /** The reply is a log, so a later one serves too. `decode` must drop the lines of the future. */
  readonly isLog?: boolean
  send(): Promise<Reply>
  /** Default: `broken`. */
  outcomeOf?(error: unknown): Outcome
  /** Default: JSON. */
  encode?(reply: Reply): string
  decode?(text: string, playback: Playback): Reply
  /** Responds or throws like a server that does not know the request. */
  unavailable(): Reply
  /** The reply for a tape that is older than the request. It takes no time, and does not count as unrecorded. */
  readonly ifNeverSent?: Reply | undefined
  /** The deadline that `send` enforces. */
  readonly timeout?: { readonly ms: number; error(): Error }
}

export interface Listener {
  onLost(error: Error): void
  onPush?(message: string): void
}

export interface Deck {
  readonly isLive: boolean
  exchange<Reply>(exchange: Exchange<Reply>): Promise<Reply>
  /** Records a message that the peer sent on its own. */
  push?(peer: string, message: string): void
  /** Replays what happens to an open connection, until the returned function is called. */
  listen?(peer: string, listener: Listener): () => void
  /** Returns what the script that reads logs would print now. */
  readLogs?(service: Service, selection: Selection): string
  onPage?(page: Page): void
}

export function retime({ sentMs, endMs }: Sample, clockMs: number, resolutionMs = 1): number {
  const offsetMs = Math.max(0, clockMs - endMs - 1) + Math.min(0, clockMs + resolutionMs - sentMs)
  return Math.floor((Date.now() + offsetMs) / resolutionMs) * resolutionMs
}

/** The request under which pushed messages are stored. */
export const PUSHED = '(pushed)'
