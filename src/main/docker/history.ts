/**
 * What has happened to a project's containers. The daemon keeps only its last 256 events, and deletes a log with its
 * container, so both are collected as they occur.
 */
import type { Readable } from 'node:stream'
import * as v from 'valibot'
import { filtersOf, NO_TIMEOUT, type DockerClient } from './client'
import { identityOf, PROJECT_LABEL, type Container } from './container'
import { readOutput } from './output'

const LIMITS = { names: 500, events: 200, outputs: 3, lines: 500, characters: 128 * 1024, followMs: 300_000 } as const
const ACTIONS = ['create', 'start', 'kill', 'oom', 'die', 'destroy', 'pause', 'unpause', 'rename', 'health_status']

const eventSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    Action: v.string(),
    timeNano: v.number(),
    Actor: v.object({ ID: v.string(), Attributes: v.record(v.string(), v.string()) }),
  }),
)

export interface ContainerEvent {
  readonly id: string
  readonly action: string
  /** On the daemon's clock. */
  readonly atMs: number
  readonly image: string
  readonly exitCode: number
  readonly signal: number
}

/** The last lines of a container that was told to stop, or has ended. */
export interface LastOutput {
  readonly container: Container
  text: string
  isComplete: boolean
}

export interface Past {
  /** Oldest first. */
  events: readonly ContainerEvent[]
  outputs: readonly LastOutput[]
}

export const projectFilter = (project: string): Record<string, string[]> =>
  project === '' ? {} : { label: [`${PROJECT_LABEL}=${project}`] }

export class History {
  readonly #client: DockerClient
  readonly #project: string
  /** By `Identity.name`, the one with the latest event last. */
  readonly #pasts = new Map<string, Past>()
  #watching: AbortController | null = null

  constructor(client: DockerClient, project: string) {
    this.#client = client
    this.#project = project
  }

  get isWatching(): boolean {
    return this.#watching !== null
  }

  of(name: string): Readonly<Past> {
    return this.#pasts.get(name) ?? { events: [], outputs: [] }
  }

  /** Does nothing while it is watching. It begins with the events that the daemon still has. */
  watch(onEvent: (event: ContainerEvent) => void): void {
    if (this.#watching !== null) return
    const watching = new AbortController()
    const filters = filtersOf({ type: ['container'], event: ACTIONS, ...projectFilter(this.#project) })
    const request = { path: `/events?since=1&${filters}`, timeoutMs: NO_TIMEOUT, signal: watching.signal }
    this.#watching = watching
    void this.#client
      .stream(request, (body) => this.#readEvents(body, onEvent))
      .then(() => this.#watching === watching && this.stop())
  }

  /** Follows the container's output until the container ends. */
  keepOutput(container: Container): void {
    const past = this.#pasts.get(container.name)
    const before = past?.outputs.find((each) => each.container.id === container.id)
    if (past === undefined || before?.isComplete === false) return
    const output = { container, text: before?.text ?? '', isComplete: false }
    past.outputs = [...past.outputs.filter((each) => each !== before), output].slice(-LIMITS.outputs)
    const request = { query: `follow=1&tail=${LIMITS.lines}`, timeoutMs: LIMITS.followMs }
    void readOutput(this.#client, container, { ...request, signal: this.#watching?.signal }, async (body) => {
      let text = ''
      for await (const part of body.setEncoding('utf8') as AsyncIterable<string>) {
        text += part
        if (text.length > LIMITS.characters) text = text.slice(-LIMITS.characters).replace(/^.*\n?/, '')
        output.text = text
      }
    }).then(() => (output.isComplete = true))
  }

  stop(): void {
    this.#watching?.abort()
    this.#watching = null
  }

  async #readEvents(body: Readable, onEvent: (event: ContainerEvent) => void): Promise<void> {
    let open = ''
    for await (const part of body.setEncoding('utf8') as AsyncIterable<string>) {
      const lines = (open + part).split('\n')
      open = lines.pop()?.slice(0, LIMITS.characters) ?? ''
      for (const event of lines.flatMap((line) => this.#add(line) ?? [])) onEvent(event)
    }
  }

  /** Returns null unless the event is new, and of this project. */
  #add(line: string): ContainerEvent | null {
    const parsed = v.safeParse(eventSchema, line)
    if (!parsed.success) return null
    const { Action: action, Actor: actor, timeNano } = parsed.output
    const { name = '', image = '', exitCode = 0, signal = 0 } = actor.Attributes
    const identity = identityOf(name, actor.Attributes)
    if (identity?.project !== this.#project) return null
    const atMs = Math.floor(timeNano / 1e6)
    const { events, outputs } = this.of(identity.name)
    if (events.some((each) => each.atMs === atMs && each.action === action)) return null
    const event = { id: actor.ID, action, atMs, image, exitCode: Number(exitCode), signal: Number(signal) }
    this.#pasts.delete(identity.name)
    this.#pasts.set(identity.name, { outputs, events: [...events, event].slice(-LIMITS.events) })
    const [oldest = ''] = this.#pasts.keys()
    if (this.#pasts.size > LIMITS.names) this.#pasts.delete(oldest)
    return event
  }
}
