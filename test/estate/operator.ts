/** Reads what the command line prints, and follows the next steps, as the person on call would. */
import { setTimeout as delay } from 'node:timers/promises'
import { operate } from '../bed/causes/steps'
import { CLUSTERS, type Cluster, type Estate } from './estate'
import type { ClusterReport, Incident, Received, Step } from './received'

const LOOK_MS = 4_000
/** A console needs this long to notice a fault that has just begun, or to place what it has read of a gap. */
const SETTLE_MS = 15_000
const REPAIR_MS_MAX = 100_000
const BY_HAND = ['start-by-hand', 'rejoin-by-hand']

export class Operator {
  /** The steps that were shown, with the result of each that was run. */
  readonly journal: string[] = []
  readonly #estate: Estate
  readonly #fromMs: number

  /** It attends only to what happens after `fromMs`. */
  constructor(estate: Estate, fromMs: number) {
    this.#estate = estate
    this.#fromMs = fromMs
  }

  async incidents(): Promise<Incident[]> {
    return (await this.#json('incidents', 'incidents')).incidents
  }

  async report(): Promise<ClusterReport[]> {
    return (await this.#json('clusters', 'report')).clusters
  }

  diagnose(): Promise<Received['diagnoses']> {
    const argv = ['diagnose', '--config', '/run/data/quorate.yaml']
    return Promise.all(
      CLUSTERS.map(async (cluster) => {
        const { incidents, unread } = await this.#json('incidents', ...argv, cluster)
        return { cluster, incidents, unread }
      }),
    )
  }

  /** Ends once the clusters are whole and no incident is open, or when the time is up. */
  async followSteps(): Promise<void> {
    const { quorate } = this.#estate
    for (const { id } of await quorate.call('clusters.list', {}))
      await quorate.call('incidents.catchUp', { clusterId: id }, { timeoutMs: REPAIR_MS_MAX })
    const beganMs = Date.now()
    while (Date.now() - beganMs < REPAIR_MS_MAX) {
      await delay(LOOK_MS)
      const incidents = await this.incidents()
      const open = incidents.filter(({ untilMs }) => untilMs === null)
      for (const { id, nextStep } of open) if (nextStep) await this.#follow(id, nextStep)
      const isSettled = Date.now() - beganMs > SETTLE_MS && !incidents.some(({ writes }) => writes.isProvisional)
      if (isSettled && open.length === 0 && (await this.#estate.isWhole())) return
    }
  }

  async #follow(incidentId: string, step: Step): Promise<void> {
    const failure = await this.#perform(incidentId, step).catch(String)
    const entry = [step.code, step.member?.name, failure && `failed: ${failure}`].filter(Boolean).join(' ')
    if (entry !== this.journal.at(-1)) this.journal.push(entry)
  }

  /** Returns why it failed. A step that only says to look or to wait changes nothing. */
  async #perform(incidentId: string, step: Step): Promise<string | null> {
    const { quorate } = this.#estate
    if (step.action.kind === 'operation') return operate(this.#estate, step)
    if (step.action.kind === 'acknowledge' || step.code === 'review-lost-writes')
      await quorate.succeed('incidents', 'acknowledge', incidentId)
    if (BY_HAND.includes(step.code) && step.member) {
      const cluster = (await quorate.call('clusters.list', {})).find(({ id }) => id === step.clusterId)
      await this.#estate.startByHand(cluster?.name as Cluster, step.member.name)
    }
    return null
  }

  /** Returns what the command prints, which must have a list under `key`. */
  async #json(key: string, ...argv: readonly string[]) {
    const since = new Date(this.#fromMs).toISOString()
    const { json, stdout, stderr } = await this.#estate.quorate.cli(...argv, '--since', since)
    if (!Array.isArray(json[key])) throw new Error(`quorate ${argv.join(' ')} printed no ${key}: ${stdout}${stderr}`)
    return json
  }
}
