/** A round as a pure function of its seed. */
import type { Plan } from '#contract/plans'
import { present, seededRandom, type Random } from '#core/base'
import type { KillPoint } from '../../integration/engines/support/operations'
import { MEMBERS } from '../engine'
import type { Fault } from './fault'
import type { Subject } from './subjects'

/** The longer one outlasts the timeouts of steps and the leases. */
const DURATIONS_MS = [5_000, 45_000, 45_000]
/** After a longer fault it is the fault's duration, which bounds TCP's wait before it retransmits. */
const TAIL_MS_MIN = 20_000
const DELAY_MS_MAX = 8_000
/** Seeds from here on draw a repair or a maintenance on the plain installation. */
export const REPAIR_SEEDS_FROM = 2_000_000

export interface Draw {
  /** Its server has crashed before the writers begin, and only the operation starts it. */
  readonly crashed?: string
  /** Takes the primary away first. The operation replaces it, or else the engine. */
  readonly outage: Fault | null
  readonly operation: {
    readonly verb: 'switchover' | 'restart' | 'failover' | 'stop' | 'start' | 'rejoin' | 'bootstrap' | 'maintenance'
    readonly member: string
    readonly rebuild?: boolean
  } | null
  readonly fault: Fault | null
  /**
   * A step, by its place from 0 to 1 among all or among those of the write pause; or a delay, which begins once any
   * operation has ended.
   */
  readonly at:
    | { readonly place: number; readonly among: 'all' | 'paused'; readonly phase: KillPoint['phase'] }
    | { readonly delayMs: number }
  readonly durationMs: number
  /** How long the writers go on after healing, at least. */
  readonly tailMs: number
  readonly consoles: 0 | 1 | 2
}

export const pick = <const Item>(random: Random, items: readonly Item[]): Item =>
  items[random.integer(0, items.length)] as Item

function drawLinkFault(random: Random, { engine, companion }: Subject, hasHa: boolean): Fault {
  const member = pick(random, ['n1', 'n2', ...MEMBERS])
  const [peers, stores] = [MEMBERS.filter((each) => each !== member), engine.hosts ?? []]
  const port = pick(random, [engine.port, companion?.port ?? engine.port])
  const link = pick<{ from: readonly string[]; to: readonly string[]; port?: number }>(random, [
    { from: ['console'], to: MEMBERS },
    { from: ['console'], to: [member] },
    { from: ['console'], to: [member], port: pick(random, [port, 22]) },
    { from: ['console'], to: ['app'] },
    { from: ['console', member], to: [...peers, ...stores] },
    { from: [member], to: pick(random, [peers, [pick(random, peers)]]) },
    { from: ['app'], to: [member] },
    ...(companion ? [{ from: pick(random, [peers, ['app']]), to: [member], port }] : []),
    ...stores.flatMap((store) => [[member], MEMBERS].map((from) => ({ from, to: [store] }))),
    ...(hasHa
      ? [
          { from: ['console'], to: ['ha'] },
          { from: ['console', 'console2'], to: ['ha'] },
          { from: ['console'], to: ['ha', 'app', ...MEMBERS] },
        ]
      : []),
  ])
  const kind = pick(random, ['drop', 'drop', 'reject', 'cut'])
  return { kind, ...link, ...(kind === 'cut' && random.next() < 0.5 && { from: link.to, to: link.from }) }
}

function drawProcessFault(random: Random, { engine, companion }: Subject, hasHa: boolean): Fault {
  const hosts = [pick(random, MEMBERS)]
  const victim = pick(random, [
    { hosts },
    { hosts, program: engine.service },
    { hosts, program: companion?.program ?? 'sshd' },
    { hosts: ['app'], program: 'haproxy' },
    ...['console', 'console', ...(engine.hosts ?? []), ...(hasHa ? ['console', 'console2', 'ha'] : [])].map((name) => ({
      hosts: [name],
    })),
  ])
  return { kind: pick(random, ['freeze', 'kill']), ...victim }
}

type Story = Pick<Draw, 'crashed' | 'outage' | 'operation'>

function drawRepair(random: Random, { engine, repairs = ['rejoin'] }: Subject): Story {
  const verb = pick(random, ['stop', 'start', 'maintenance', ...repairs, ...repairs])
  switch (verb) {
    case 'start':
      return { crashed: 'n2', outage: null, operation: { verb, member: 'n2' } }
    case 'rejoin':
      return { crashed: 'n2', outage: null, operation: { verb, member: 'n2', rebuild: random.next() < 0.7 } }
    case 'bootstrap':
      return { outage: { kind: 'kill', hosts: MEMBERS, program: engine.service }, operation: { verb, member: 'n1' } }
    default:
      return { outage: null, operation: { verb, member: verb === 'stop' ? pick(random, ['n1', 'n1', 'n2']) : 'n1' } }
  }
}

function drawStory(random: Random, { engine, failover }: Subject): Story {
  const story = pick(random, [
    'switchover',
    'switchover',
    'switchover',
    'restart',
    'restart',
    'watch',
    failover,
    failover,
  ])
  const crashes: Fault[] = [
    { kind: 'kill', hosts: ['n1'], program: engine.service },
    { kind: 'kill', hosts: ['n1'] },
  ]
  const isolation: Fault = { kind: 'drop', from: ['n1'], to: ['n2', 'n3', ...(engine.hosts ?? [])] }
  switch (story) {
    case 'watch':
      return { outage: null, operation: null }
    case 'engine':
      return { outage: pick(random, [...crashes, { kind: 'freeze', hosts: ['n1'] }, isolation]), operation: null }
    case 'verb':
      return {
        outage: pick(random, [...crashes, { kind: 'kill', hosts: ['n1', 'n3'] }]),
        operation: { verb: 'failover', member: 'n2' },
      }
    case 'restart':
      return { outage: null, operation: { verb: 'restart', member: pick(random, ['n1', 'n1', 'n2']) } }
    default:
      return { outage: null, operation: { verb: 'switchover', member: 'n2' } }
  }
}

export function draw(subject: Subject, seed: number): Draw {
  const random = seededRandom(seed)
  const story = (seed < REPAIR_SEEDS_FROM ? drawStory : drawRepair)(random, subject)
  const { outage, operation } = story
  const [hasHa, durationMs] = [random.next() < 0.25, pick(random, DURATIONS_MS)]
  const usesHosts = operation !== null && (operation.verb !== 'switchover' || 'serviceOptions' in subject.engine)
  const common = { ...story, durationMs, tailMs: Math.max(TAIL_MS_MIN, durationMs), consoles: hasHa ? 2 : 1 } as const
  if (usesHosts && random.next() < 0.2) {
    const fault: Fault = { kind: 'slow', hosts: MEMBERS, delayMs: durationMs, isDetached: random.next() < 0.5 }
    return { ...common, fault, at: { place: 0, among: 'all', phase: 'before' } }
  }
  const fault = (random.next() < 0.6 ? drawLinkFault : drawProcessFault)(random, subject, hasHa)
  const at: Draw['at'] =
    operation === null || (outage !== null && random.next() < 0.5)
      ? { delayMs: random.integer(0, DELAY_MS_MAX) }
      : {
          place: random.integer(0, 100) / 100,
          among: pick(random, ['all', 'paused']),
          phase: pick(random, ['before', 'sent', 'after']),
        }
  return { ...common, fault, at }
}

export function stepOf({ steps }: Plan, { place, among }: Extract<Draw['at'], { place: number }>): string {
  const paused = steps.slice(
    steps.findIndex((step) => step.pausesWrites),
    steps.findIndex((step) => step.resumesWrites) + 1,
  )
  const choices = among === 'paused' && paused.length > 0 ? paused : steps
  return present(choices[Math.floor(place * choices.length)], 'a plan has steps').id
}
