/**
 * Runs the real quiescence logic (ADR 27) in each simulated node, and delivers failure hints ("this peer is down"),
 * which here can also be lost, late or false. Checks that no member stays quiescent while a peer is silent or busy.
 *
 * Quiescence means that idle members slow their ticks. Its coverage counter is named `rest`.
 */
import type { Random } from '#core/base'
import { Quiescence } from '../runtime/driver'
import type { GroupEnvironment, ConfigurationService } from './configuration'
import type { InvariantFailure } from './applied-log'
import type { SimulatedNode } from './node'
import type { QuiescencePlan } from './plan'
import { exponential, pick, streamOf } from './streams'
import type { Trace } from './trace'

const HINT_MEAN_MS = 20
const HINTS_LOST_SHARE = 0.1
/** How many slow ticks ("pulses") a member may stay quiescent while a peer is silent or busy. */
const UNCONFIRMED_PULSES_MAX = 4

interface World extends GroupEnvironment {
  readonly configuration: ConfigurationService | null
  readonly trace: Trace
  fail(failure: InvariantFailure, nodeId: string): void
}

interface NodeState {
  readonly quiescence: Quiescence
  /** Ticks of the node's clock. Quiescence uses this as its time, so it drifts and stops with the clock. */
  ticks: number
  dueTick: number
  /** By peer: pulses since the last message that the peer sent while idle. */
  readonly unconfirmedPulses: Map<string, number>
  busyAtMs: number
}

export class QuiescenceHost {
  readonly #world: World
  readonly #random: Random
  readonly #states = new Map<SimulatedNode, NodeState>()

  constructor(world: World, { falseHintEveryMs }: QuiescencePlan) {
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
    const quiescence: Quiescence = new Quiescence({
      timing,
      nowMs: () => clock.ticks * timing.tickMs,
      peerIds: () => this.#peersOf(node),
      send: (to, frame) => {
        this.#send(node, this.#world.node(to), frame)
      },
      onGone: (id) => {
        this.#deliverHint(node, id)
      },
      onChange: () => {
        clock.dueTick = clock.ticks + quiescence.tickMs / timing.tickMs
        if (quiescence.isQuiesced) trace.cover('rest')
      },
    })
    this.#states.set(
      node,
      Object.assign(clock, { quiescence, unconfirmedPulses: new Map<string, number>(), busyAtMs: nowMs }),
    )
  }

  /** Handles a tick of the node's clock. Returns false if quiescence suppresses it. */
  tick(node: SimulatedNode): boolean {
    const state = this.#states.get(node)
    if (state === undefined || ++state.ticks < state.dueTick) return false
    state.dueTick = state.ticks + state.quiescence.tickMs / this.#world.plan.timing.tickMs
    state.quiescence.tick()
    if (state.quiescence.isQuiesced) this.#check(node, state)
    this.#world.configuration?.groupOf(node)?.tick()
    return true
  }

  busy(node: SimulatedNode): void {
    const state = this.#states.get(node)
    if (state === undefined) return
    state.busyAtMs = this.#world.nowMs
    state.quiescence.wake()
  }

  /** Sends all other nodes a hint that `id` is down. */
  hint(id: string, lostShare = HINTS_LOST_SHARE): void {
    const world = this.#world
    for (const node of world.nodes) {
      if (node.id !== id && this.#random.next() >= lostShare)
        world.callIn(node, world.nowMs + exponential(this.#random, HINT_MEAN_MS), () => {
          this.#deliverHint(node, id)
        })
    }
  }

  #deliverHint(node: SimulatedNode, id: string): void {
    this.#world.trace.cover(this.#world.node(id).isUp ? 'false-hint' : 'true-hint')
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
    const isIdle = nowMs - (this.#states.get(from)?.busyAtMs ?? nowMs) > timing.electionTicks * timing.tickMs
    const sent = network.send(from.id, to.id, nowMs)
    const arrive = (): void => {
      if (network.isCut(from.id, to.id)) return
      if (isIdle) this.#states.get(to)?.unconfirmedPulses.delete(from.id)
      this.#states.get(to)?.quiescence.receive(from.id, frame)
    }
    if (sent.kind === 'sent')
      for (const each of [sent.delivery, sent.duplicate]) if (each !== null) this.#world.callIn(to, each.atMs, arrive)
  }

  #check(node: SimulatedNode, { unconfirmedPulses }: NodeState): void {
    for (const id of this.#peersOf(node)) {
      const pulses = (unconfirmedPulses.get(id) ?? 0) + 1
      unconfirmedPulses.set(id, pulses)
      if (pulses > UNCONFIRMED_PULSES_MAX)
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
