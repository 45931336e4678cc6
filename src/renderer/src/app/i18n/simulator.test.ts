import { describe, expect, it } from 'vitest'
import { kindText } from '../../composables/drawing/drawing'
import { PROTOCOL_NAMES } from '#managed'
import { FAULT_GROUPS, DEFAULT_CHOICES, nodeCounts, planOf, type Choices } from '../../composables/simulation/choices'
import { faultOf, FAULT_TOOLS } from '../../composables/simulation/faults'
import simulatorMessages from '../../features/simulator/messages.en'
import { summarizePlan } from '../../features/simulator/plan-summary'
import {
  eventPhrase,
  faultPhrase,
  translatePhrase,
  plannedPhrase,
  type Phrase,
} from '../../composables/simulation/event-messages'
import { SimulatorSession } from '../../composables/simulation/session'
import english from './en'
import chinese from './zh-CN'

const lookUp = (catalogue: object, key: string): unknown =>
  key.split('.').reduce((at: unknown, part) => (at as Record<string, unknown> | undefined)?.[part], catalogue)

const LOOKED_MS = 12_000

const CATALOGUES = [english, chinese]

/** In both languages, one after the other: a run is simulated once. */
const say = (phrase: Phrase): string =>
  CATALOGUES.map((catalogue) =>
    translatePhrase(phrase, (key, parameters) => {
      const text = lookUp(catalogue, key)
      if (typeof text !== 'string') throw new Error(`A catalogue has no text for ${key}.`)
      return text.replace(/\{(\w+)\}/g, (_whole, name: string) => String(parameters[name] ?? `{${name}}`))
    }),
  ).join('\n')

describe('the simulator in both languages', () => {
  it('has words for every tool and for the fault that it makes', () => {
    for (const tool of FAULT_TOOLS) {
      expect(say(faultPhrase(faultOf(tool, 'n1', ['n2', 'n3'], 1, 1_000)))).not.toMatch(/[{}]/)
      for (const catalogue of CATALOGUES)
        expect(lookUp(catalogue, `simulator.tools.${tool}`), tool).toBeTypeOf('string')
    }
  })

  it.each(PROTOCOL_NAMES)(
    'has words for every fault that waits in a plan of %s, and for what the plan is made of',
    (protocol) => {
      for (const profile of Object.keys(simulatorMessages.simulator.profiles) as Choices['profile'][]) {
        for (let seed = 1; seed <= 10; seed++) {
          const plan = planOf({
            ...DEFAULT_CHOICES,
            protocol,
            nodes: nodeCounts(protocol).at(-2) ?? 4,
            groups: FAULT_GROUPS,
            seed,
            profile,
          })
          for (const fault of plan.faults) expect(say(plannedPhrase(fault))).not.toMatch(/[{}]|^leader /m)
          for (const fact of summarizePlan(plan)) expect(say(fact)).not.toMatch(/[{}]/)
        }
      }
    },
  )

  it.each(PROTOCOL_NAMES)('has words for every event of a run of %s', (protocol) => {
    const session = new SimulatorSession(
      planOf({
        ...DEFAULT_CHOICES,
        protocol,
        nodes: nodeCounts(protocol).at(-2) ?? 4,
        groups: ['process', 'network', 'disk', 'operator', 'byzantine'],
      }),
      0,
    )
    session.goTo(session.simulation.endMs)
    const { events } = session.frame()
    expect(events.length).toBeGreaterThan(20)
    for (const event of events) expect(say(eventPhrase(event, protocol)), event.kind).not.toMatch(/[{}]/)
  })

  it.each(PROTOCOL_NAMES)('has words for every message of %s under way, and for every entry of a log', (protocol) => {
    const session = new SimulatorSession(
      planOf({ ...DEFAULT_CHOICES, protocol, nodes: nodeCounts(protocol).at(-2) ?? 4, profile: 'snapshots' }),
      0,
    )
    const kinds = new Set<string>()
    const entries = new Set<string>()
    for (let atMs = 0; atMs < LOOKED_MS; atMs += 100) {
      session.goTo(atMs)
      const { messages, logs } = session.frame()
      for (const { message } of messages) kinds.add(message)
      for (const { rows } of logs)
        for (const { command, kind } of rows) if (command === null) entries.add(kind.replace(' ', '-'))
    }
    // The kinds without consensus have fewer messages.
    expect(kinds.size).toBeGreaterThan(['raft', 'paxos', 'pbft'].includes(protocol) ? 5 : 1)
    for (const catalogue of CATALOGUES) {
      for (const kind of kinds)
        expect(lookUp(catalogue, `drawing.kinds.${kind}`), kind).toBe(
          kindText(kind, (key) => String(lookUp(catalogue, key))),
        )
      for (const kind of entries) expect(lookUp(catalogue, `simulator.logs.kinds.${kind}`), kind).toBeTypeOf('string')
    }
  })
})
