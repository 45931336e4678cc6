/** Asks each running member with host access where its files are, and keeps the answer for when it has stopped. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { CommandSyntax } from '#contract/member-facts'
import { reportedFilesSchema, type ReportedFiles } from '#contract/operation-settings'
import type { NodeObservation } from '#core/observation'
import type { OpenDocument } from '../platform/data-directory'
import { intercept } from '../platform/seam'
import { validFields } from './detection/layout'

export type Answer = { readonly [Key in keyof ReportedFiles]?: ReportedFiles[Key] | null | undefined }

/** How an engine's members tell of their files. */
export interface FactSources<Control = never> {
  /** Asks with the monitoring login. It leaves out what that may not read. */
  ask?(this: void, control: Control, report: NodeObservation): Promise<Answer>
  readonly syntax?: CommandSyntax
  /** The file in the data directory that lists the current logs, each line a format and a path. */
  readonly logList?: string
  /** In lower case. A log that ends with one of these phrases continues in another file. */
  readonly movedLog?: readonly string[]
}

export interface ReportPorts {
  readonly hasAccess: (clusterId: string, nodeId: string) => boolean
  /** Null if the engine cannot tell. Rejects if the member does not respond. */
  readonly ask: (report: NodeObservation) => Promise<Answer | null>
}

type Member = Pick<NodeObservation, 'clusterId' | 'nodeId'>

const schema = v.array(v.object({ clusterId: v.string(), nodeId: v.string(), files: reportedFilesSchema }))
const WAIT_MS = { answered: 3_600_000, failed: 60_000, withoutAccess: 10_000 }
/** Some engines report their uptime, from which the start is computed. */
const START_JITTER_MS = 5_000

const startOf = ({ startedAtMs = 0 }: NodeObservation): number => startedAtMs
const keyOf = ({ clusterId, nodeId }: Member): string => `${clusterId}/${nodeId}`

export class ReportedFilesStore {
  readonly #ports: ReportPorts
  readonly #stored
  /** When to ask next, by the monotonic clock. A server that has started anew is asked at once. */
  readonly #due = new Map<string, { readonly atMs: number; readonly startedAtMs: number }>()

  constructor(open: OpenDocument, ports: ReportPorts) {
    this.#ports = ports
    this.#stored = open('reported-files.json', schema, [])
  }

  of(clusterId: string, nodeId: string): ReportedFiles | undefined {
    return this.#stored.get().find((each) => each.clusterId === clusterId && each.nodeId === nodeId)?.files
  }

  /** Asks in the background, if that is due. */
  observe(report: NodeObservation): void {
    const [key, due] = [keyOf(report), this.#due.get(keyOf(report))]
    if (report.reachability !== 'ok') this.#due.delete(key)
    else if (
      due === undefined ||
      performance.now() >= due.atMs ||
      startOf(report) > due.startedAtMs + START_JITTER_MS
    ) {
      if (this.#ports.hasAccess(report.clusterId, report.nodeId)) void this.ask(report)
      else this.#postpone(report, WAIT_MS.withoutAccess)
    }
  }

  /** Never rejects. What the member does not tell this time stays as it was. */
  async ask(report: NodeObservation): Promise<void> {
    if (report.reachability !== 'ok') return
    this.#postpone(report, WAIT_MS.answered)
    const answer = await intercept('member-files', report.nodeId, () => this.#ports.ask(report)).catch(() => {
      this.#postpone(report, WAIT_MS.failed)
      return null
    })
    if (answer === null) return
    const { clusterId, nodeId } = report
    const before = this.of(clusterId, nodeId) ?? {}
    const files = { ...before, ...validFields(answer) }
    if (!isDeepStrictEqual(files, before)) this.#stored.set([...this.#others(report), { clusterId, nodeId, files }])
  }

  /** Without `nodeId`, the whole cluster. */
  forget(clusterId: string, nodeId?: string): void {
    const isOwn = (each: Member): boolean => each.clusterId === clusterId && (nodeId ?? each.nodeId) === each.nodeId
    for (const key of this.#due.keys()) if (key.startsWith(`${clusterId}/`)) this.#due.delete(key)
    if (this.#stored.get().some(isOwn)) this.#stored.set(this.#stored.get().filter((each) => !isOwn(each)))
  }

  #others(member: Member) {
    return this.#stored.get().filter((each) => keyOf(each) !== keyOf(member))
  }

  #postpone(report: NodeObservation, waitMs: number): void {
    this.#due.set(keyOf(report), { atMs: performance.now() + waitMs, startedAtMs: startOf(report) })
  }
}
