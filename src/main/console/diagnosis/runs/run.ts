/** One run of a member's process, and the lines that mark its turns. Pure. */
import type { NodeObservation } from '#core/observation'
import { causeByKind, ENDINGS } from '#core/observe/causes'
import type { Member } from '../causes/finding'
import { isError, isOfClient, isOwn, namesFault, type Line } from '../causes/lines'

/** A watching console has `downtime` and `hostStates`, one that catches up has polls, and files have only lines. */
export interface Evidence extends Member {
  /** The member's last poll before an unobserved period, and its first after. */
  readonly before?: NodeObservation | undefined
  readonly after?: NodeObservation | undefined
  /** The lines whose repetitions a digest has left out. */
  readonly foldedIds?: ReadonlySet<string> | undefined
}

export interface Start {
  /** Announces the start. If that failed before its announcement, this is its first complaint. */
  readonly line: Line
  /** `unfinished`: it is still under way, was called off, or has ended without an error. */
  readonly outcome: 'ready' | 'failed' | 'unfinished'
  /** Why it has failed, if a line tells. */
  readonly reason?: Line | undefined
  /** Tells how the previous process ended. */
  readonly verdict?: Line | undefined
}

export interface End {
  /** `abrupt`: nobody asked for it, and nothing tells more. */
  readonly how: 'requested' | 'crashed' | 'killed' | 'exited' | 'abrupt' | 'unknown'
  /** Asks the process to stop. */
  readonly request?: Line | undefined
  /** Reports the end. Without it or a request, the end is inferred from a later start or from the host. */
  readonly line?: Line | undefined
  /** The fault that made the process end itself, or else its last complaint. */
  readonly reason?: Line | undefined
}

export interface ProcessRun {
  /** Null if the log lacks it. */
  readonly start: Start | null
  /** These show that it serves. A promotion may log another. */
  readonly readyLines: readonly Line[]
  /** Null while nothing shows that it has ended. */
  readonly end: End | null
  /** The starts that have failed beside it. */
  readonly secondStarts: readonly Start[]
  /** From its first line to the last before the next run. */
  readonly lines: readonly Line[]
}

export const isStopRequest = (line: Line): boolean => line.kind === 'stopped' && !line.isDetail && !line.isLast

/** After it, no line is that process's. */
export const isExit = (line: Line): boolean => line.isLast === true || (line.kind === 'exited' && !isOwn(line))

export function endsProcess(line: Line): boolean {
  if (isExit(line)) return true
  // Some engines log `exited` when they only drop a peer, and the kernel also logs other victims.
  if (line.kind === 'exited') return isError(line)
  return (
    ENDINGS.some((kind) => kind === line.kind) && line.kind !== 'stopped' && !line.isDetail && line.program !== 'kernel'
  )
}

export const isClean = ({ kind, message, fields }: Line): boolean =>
  kind === 'exited'
    ? fields['exitCode'] === '0' || /successfully|Succeeded|status=0\//.test(message)
    : kind === 'stopped' || kind === 'deleted'

/** A fault that tells why a process has ended, rather than how. */
export const isReason = (line: Line): boolean => namesFault(line) && !['crashed', 'killed'].includes(line.kind ?? '')

/** An error of the server that no pattern knows. */
export const isComplaint = (line: Line): boolean =>
  isError(line) && line.kind === null && isOwn(line) && !isOfClient(line)

export const prevents = (line: Line | undefined): 'start' | 'running' | undefined =>
  line && causeByKind(line.kind ?? '')?.prevents

/** A server that is ready has got over its earlier faults. */
export const endsFault = (line: Line, kind: string): boolean => line.kind === 'ready' || line.clears === kind
