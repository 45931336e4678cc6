/**
 * Reads the cluster for an operation. Polls do not suffice: metadata names dead and isolated nodes as in sync for
 * seconds, so each node has to show progress after the reading began.
 */
import { joined, t, TextError } from '#core/base'
import { OperationError, type ClusterSnapshot, type Context } from '#console/operations/verb'
import { retry, waitUntil } from '#console/platform/time/wait'
import { API, KafkaError } from '../codec'
import { featuresOf, type Features } from '../features'
import { partitionId, QUORUM_GROUP } from '../identity'
import { SOFTWARE } from '../login'
import { listOffsets } from '../offsets'
import { RESOURCE, type Control } from './control'
import type { Partition, State } from './verdict'

/** The default of `controller.quorum.fetch.timeout.ms`. A healthy node fetches every 500 ms. */
const PROGRESS = { timeoutMs: 2_000, intervalMs: 250 }
const ELECTION = { timeoutMs: 4_000, intervalMs: 500 }
const MINIMUM = 'min.insync.replicas'
const SET_ON_TOPIC = 1

const NO_CONTROLLER = {
  message: t`No active controller can be reached through the brokers.`,
  advice: joined(
    t`Without an active controller, partition leaders cannot change.`,
    t`Start the nodes that are down, or repair the network.`,
    t`Brokers can take 30 s to find a new controller.`,
  ),
}

/** It may pass by itself, so steps retry it. */
export class Unreadable extends TextError {
  readonly explanation = NO_CONTROLLER

  constructor() {
    super(NO_CONTROLLER.message)
  }
}

export function unlessDenied(error: unknown): null {
  if (error instanceof OperationError) throw error
  return null
}

/** Null at a controller's port. */
async function greet(control: Control): Promise<Features | null> {
  const response = await control.send('API_VERSIONS', SOFTWARE)
  return response.versions.some(({ apiKey }) => apiKey === API.METADATA.apiKey) ? featuresOf(response) : null
}

async function describeQuorum(control: Control) {
  const request = { topics: [{ topicName: QUORUM_GROUP, partitions: [{ partitionIndex: 0 }] }] }
  const quorum = (await control.send('DESCRIBE_QUORUM', request)).topics[0]?.partitions[0]
  if (quorum?.errorCode !== 0) throw new KafkaError(quorum?.errorCode ?? -1)
  return quorum
}

interface Nodes extends Pick<State, 'voters' | 'controller' | 'running' | 'current'> {
  /** A broker whose metadata is current. */
  readonly source: string
}

async function watchQuorum(control: Control, source: string, awaited: readonly string[]): Promise<Nodes> {
  const first = await describeQuorum(control)
  // The leader gives its own clock as its last fetch.
  const since = first.currentVoters.find(({ replicaId }) => replicaId === first.leaderId)?.lastFetchTimestamp ?? 0n
  const idsOf = (nodes: typeof first.observers): string[] => nodes.map(({ replicaId }) => String(replicaId))
  const read = async (): Promise<Nodes> => {
    const { currentVoters, observers, leaderId, leaderEpoch } = await describeQuorum(control)
    if (leaderEpoch !== first.leaderEpoch) throw new Unreadable()
    const running = [...currentVoters, ...observers].filter(({ lastFetchTimestamp }) => lastFetchTimestamp > since)
    return {
      source,
      voters: idsOf(currentVoters),
      controller: String(leaderId),
      running: new Set(idsOf(running)),
      current: new Set(idsOf(running.filter(({ logEndOffset }) => logEndOffset >= first.highWatermark))),
    }
  }
  const nodes = await retry(read, (each) => ![...each.voters, ...awaited].every((id) => each.current.has(id)), PROGRESS)
  const hasMajority = 2 * nodes.voters.filter((id) => nodes.current.has(id)).length > nodes.voters.length
  const hasApplied = async (): Promise<boolean> => ((await greet(control))?.offset ?? -1n) + 1n >= first.highWatermark
  if (!hasMajority || !(await waitUntil(hasApplied, PROGRESS))) throw new Unreadable()
  return nodes
}

export const byTopic = (partitions: readonly Partition[]): { topic: string; partitions: number[] }[] =>
  [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, own]) => ({
    topic,
    partitions: own.map(({ index }) => index),
  }))

export const idOf = ({ topic, index }: Partition): string => partitionId(topic, index)

export class Reader {
  readonly #context: Context<Control>
  readonly #ids: readonly string[]
  /** A controller's listener may take another login. */
  readonly #brokers: readonly string[]

  constructor(context: Context<Control>, { moment, lastResponses = [] }: ClusterSnapshot) {
    const controllers = [...moment.observations, ...lastResponses].flatMap(({ nodeId, extras }) =>
      extras['process.roles'] === 'controller' ? nodeId : [],
    )
    this.#context = context
    this.#ids = moment.expected.map(({ id }) => id)
    this.#brokers = moment.expected.flatMap(({ id, endpoint }) => (endpoint && !controllers.includes(id) ? id : []))
  }

  /** A broker follows the metadata before it opens its port, and after it has closed it. */
  async isRunning(id: string): Promise<boolean> {
    if (this.#brokers.includes(id) && (await this.#greet(id).catch(() => null))) return true
    const nodes = await retry(
      () => this.#nodes().catch(() => null),
      (each) => each === null,
      ELECTION,
    )
    return nodes?.running.has(id) ?? false
  }

  async state(): Promise<State & Nodes> {
    const { responding, ...nodes } = await this.#nodes()
    const { brokers, topics } = await this.#context.control(nodes.source).send('METADATA', { topics: null })
    const listed = new Set(brokers.map(({ nodeId }) => String(nodeId)))
    return {
      ...nodes,
      listed,
      serving: new Set(responding.filter((id) => listed.has(id) && nodes.current.has(id))),
      partitions: topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, leaderId, replicaNodes, isrNodes }) => ({
          topic: name,
          index: partitionIndex,
          leader: leaderId < 0 ? null : String(leaderId),
          replicas: replicaNodes.map(String),
          inSync: isrNodes.map(String),
        })),
      ),
    }
  }

  /** A topic without its own minimum has that of whichever broker leads it, so the highest counts. */
  async stateWithMinimums(): Promise<State & Nodes> {
    const state = await this.state()
    const read = (id: string, topics: readonly string[]) =>
      this.#context.control(id).configs(RESOURCE.topic, topics, [MINIMUM])
    const configs = await read(state.source, [...new Set(state.partitions.map(({ topic }) => topic))])
    const [plain] = [...configs].find(([, [config]]) => config?.configSource !== SET_ON_TOPIC) ?? []
    const defaults = new Map<string, number>()
    if (plain !== undefined)
      await Promise.all(
        [...state.serving].map(async (id) =>
          defaults.set(id, Number((await read(id, [plain])).get(plain)?.[0]?.value)),
        ),
      )
    const minimumOf = ({ topic, replicas }: Partition): number => {
      const config = configs.get(topic)?.[0]
      const value = Number(config?.value)
      if (config === undefined || config.configSource === SET_ON_TOPIC) return value
      return Math.max(...replicas.map((id) => defaults.get(id) || value))
    }
    return {
      ...state,
      partitions: state.partitions.map((each) => ({ ...each, minimum: minimumOf(each) || undefined })),
    }
  }

  /** The topics on these brokers whose state or minimum ACLs hide. Log directories name them all. */
  async hiddenTopics({ partitions, serving }: State, ids: readonly string[]): Promise<string[]> {
    const known = new Set(partitions.flatMap(({ topic, minimum }) => (minimum === undefined ? [] : topic)))
    const stored = ids
      .filter((id) => serving.has(id))
      .map(async (id) => {
        const { results } = await this.#context.control(id).send('DESCRIBE_LOG_DIRS', { topics: null })
        return results.flatMap(({ topics }) => topics.map(({ name }) => name))
      })
    return [...new Set((await Promise.all(stored)).flat())].filter((topic) => !known.has(topic))
  }

  /**
   * The partitions whose high watermark does not reach their leader's log end. A replica that is cut off from its
   * leader alone stays in the ISR for `replica.lag.time.max.ms`.
   */
  async uncommitted(partitions: readonly Partition[]): Promise<Partition[]> {
    const found = [...Map.groupBy(partitions, ({ leader }) => leader ?? '')].map(async ([leader, led]) => {
      const ends = await listOffsets(this.#context.control(leader), 'log-end', led)
      const behind = async (): Promise<Partition[]> => {
        const committed = await listOffsets(this.#context.control(leader), 'high-watermark', led)
        return led.filter((each) => (committed.get(idOf(each)) ?? -1n) < (ends.get(idOf(each)) ?? 0n))
      }
      return retry(behind, ({ length }) => length > 0, PROGRESS)
    })
    return (await Promise.all(found)).flat()
  }

  async #greet(id: string): ReturnType<typeof greet> {
    return greet(this.#context.control(id))
  }

  async #nodes(): Promise<Nodes & { readonly responding: readonly string[] }> {
    const results = await Promise.allSettled(this.#brokers.map(async (id) => ({ id, ...(await this.#greet(id)) })))
    const brokers = results
      .flatMap((each) => (each.status === 'fulfilled' && each.value.mode !== undefined ? each.value : []))
      .sort((one, other) => Number(other.offset) - Number(one.offset))
    const responding = brokers.map(({ id }) => id)
    const errors = results.flatMap((each): unknown => (each.status === 'rejected' ? each.reason : []))
    // The second broker is for when the first has just been cut off.
    for (const { id, mode } of brokers.slice(0, 2)) {
      try {
        const control = this.#context.control(id)
        const nodes = await (mode === 'kraft'
          ? watchQuorum(control, id, this.#ids)
          : withoutQuorum(control, responding))
        return { ...nodes, responding, running: new Set([...nodes.running, ...responding]) }
      } catch (error) {
        errors.unshift(error)
      }
    }
    throw errors.find((each) => each instanceof OperationError) ?? new Unreadable()
  }
}

/** On ZooKeeper, or where the controllers are hidden. */
async function withoutQuorum(control: Control, responding: readonly string[]): Promise<Nodes> {
  const controller = String((await control.send('METADATA', { topics: [] })).controllerId)
  if (!responding.includes(controller)) throw new Unreadable()
  return { source: controller, controller, voters: [], running: new Set(responding), current: new Set(responding) }
}

/** For plans and conditions, which explain where a step would wait. */
export function explained(error: unknown): never {
  throw error instanceof Unreadable ? new OperationError(error.explanation) : error
}
