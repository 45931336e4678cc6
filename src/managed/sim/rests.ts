/**
 * What a real process puts around its groups: the rest, and hints that a peer is gone. Here hints are also lost, late
 * and false.
 */
import type { Random } from '#core/base'
import { Rest } from '../runtime/driver'
import type { Around, Decisions } from './configuration'
import type { Broken } from './ledger'
import type { SimulatedNode } from './node'
import type { RestPlan } from './plan'
import { exponential, pick, streamOf } from './streams'
import type { Trace } from './trace'

const HINT_MEAN_MS = 20
const HINTS_LOST_SHARE = 0.1
/** A member may rest for this many pulses without hearing from a peer, or while that peer works. */
const LONELY_PULSES_MAX = 4

interface World extends Around {
  readonly configuration: Decisions | null
  readonly trace: Trace
  fail(broken: Broken, nodeId: string): void
}

interface Part {
  readonly rest: Rest
  /** Ticks of the node's clock. `Rest` is told this time, so that it drifts and stands with the clock. */
  ticks: number
  dueTick: number
  /** By peer: pulses since the last word that the peer sent with nothing to do. */
  readonly lonelyPulses: Map<string, number>
  busyAtMs: number
}

export class Rests {
  readonly #world: World
  readonly #random: Random
  readonly #parts = new Map<SimulatedNode, Part>()

  constructor(world: World, { falseHintEveryMs }: RestPlan) {
    const random = streamOf(world.plan.seed, 'hints')
    this.#world = world
    this.#random = random
    for (
      let atMs = exponential(random, falseHintEveryMs);
      atMs < world.plan.durationMs;
      atMs += exponential(random, falseHintEveryMs)
    ) {
      world.call(atMs, () => {
        this.hint(pick(random, world.ids) ?? '', random.next())
      })
    }
  }

  started(node: SimulatedNode): void {
    const {
      plan: { timing },
      trace,
      nowMs,
    } = this.#world
    const clock = { ticks: 0, dueTick: 0 }
    const rest: Rest = new Rest({
      timing,
      nowMs: () => clock.ticks * timing.tickMs,
      peerIds: () => this.#peersOf(node),
      send: (to, frame) => {
        this.#send(node, this.#world.node(to), frame)
      },
      onGone: (id) => {
        this.#gone(node, id)
      },
      onChange: () => {
        clock.dueTick = clock.ticks + rest.tickMs / timing.tickMs
        if (rest.isResting) trace.did('rest')
      },
    })
    this.#parts.set(node, Object.assign(clock, { rest, lonelyPulses: new Map<string, number>(), busyAtMs: nowMs }))
  }

  /** The node's clock has ticked. Returns false if the rest leaves this tick out. */
  tick(node: SimulatedNode): boolean {
    const part = this.#parts.get(node)
    if (part === undefined || ++part.ticks < part.dueTick) return false
    part.dueTick = part.ticks + part.rest.tickMs / this.#world.plan.timing.tickMs
    part.rest.tick()
    if (part.rest.isResting) this.#check(node, part)
    this.#world.configuration?.groupOf(node)?.tick()
    return true
  }

  busy(node: SimulatedNode): void {
    const part = this.#parts.get(node)
    if (part === undefined) return
    part.busyAtMs = this.#world.nowMs
    part.rest.wake()
  }

  /** Tells the others that `id` is gone. */
  hint(id: string, lostShare = HINTS_LOST_SHARE): void {
    const world = this.#world
    for (const node of world.nodes) {
      if (node.id !== id && this.#random.next() >= lostShare)
        world.callIn(node, world.nowMs + exponential(this.#random, HINT_MEAN_MS), () => {
          this.#gone(node, id)
        })
    }
  }

  #gone(node: SimulatedNode, id: string): void {
    this.#world.trace.did(this.#world.node(id).isUp ? 'false-hint' : 'true-hint')
    this.busy(node)
    node.driver?.gone(id)
    this.#world.configuration?.groupOf(node)?.driver.gone(id)
  }

  #peersOf(node: SimulatedNode): readonly string[] {
    return node.machine.members.map(({ id }) => id).filter((id) => id !== node.id)
  }

  #send(from: SimulatedNode, to: SimulatedNode, frame: Uint8Array): void {
    const {
      network,
      nowMs,
      plan: { timing },
    } = this.#world
    const isIdle = nowMs - (this.#parts.get(from)?.busyAtMs ?? nowMs) > timing.electionTicks * timing.tickMs
    const sent = network.send(from.id, to.id, nowMs)
    const arrive = (): void => {
      if (network.isCut(from.id, to.id)) return
      if (isIdle) this.#parts.get(to)?.lonelyPulses.delete(from.id)
      this.#parts.get(to)?.rest.receive(from.id, frame)
    }
    if (sent.kind === 'sent')
      for (const each of [sent.delivery, sent.duplicate]) if (each !== null) this.#world.callIn(to, each.atMs, arrive)
  }

  #check(node: SimulatedNode, { lonelyPulses }: Part): void {
    for (const id of this.#peersOf(node)) {
      const pulses = (lonelyPulses.get(id) ?? 0) + 1
      lonelyPulses.set(id, pulses)
      if (pulses > LONELY_PULSES_MAX)
        this.#world.fail(
          {
            invariant: 'Rest Together',
            source: 'ADR 27',
            message: `${node.id} rests although ${id} has been silent or busy for ${pulses} pulses.`,
          },
          node.id,
        )
    }
  }
}
