/**
 * Describes a plan's parameters other than its faults, as phrases: the system model, the read mode, Byzantine members
 * and drifting clocks. Pure.
 */
import { PROTOCOLS } from '#managed/core/protocols'
import type { SimulationPlan } from '#managed/sim'
import { formatVirtualTime, faultPhrase, type Phrase } from '../../composables/simulation/event-messages'

/** The smallest clock drift that is mentioned. */
const CLOCK_DRIFT_MIN = 0.1

export function summarizePlan(plan: SimulationPlan): readonly Phrase[] {
  const fact = (key: string, parameters: Phrase['parameters'] = {}): Phrase => ({
    key: `simulator.facts.${key}`,
    parameters,
  })
  const { synchrony, network, durationMs } = plan
  const model =
    synchrony.kind === 'asynchronous'
      ? fact('asynchronous')
      : synchrony.kind === 'synchronous'
        ? fact('synchronous', { ms: Math.round(synchrony.deltaMs) })
        : fact('partially-synchronous', {
            ms: Math.round(synchrony.deltaMs),
            time: formatVirtualTime(synchrony.stabilisedAtMs),
          })
  const rates = (
    [
      ['loss', network.lossShare],
      ['duplication', network.duplicationShare],
      ['reordering', network.reorderingShare],
    ] as const
  )
    .filter(([, share]) => share > 0)
    .map(([kind, share]) => faultPhrase({ kind, share, atMs: 0, untilMs: durationMs }))
  return [
    model,
    ...('reads' in PROTOCOLS[plan.protocol].options ? [fact(`reads-${plan.options.readMode}`)] : []),
    ...(plan.store ? [fact(plan.store.conflicts, { level: plan.store.level })] : []),
    ...plan.byzantine.map((faulty) =>
      faulty.kind === 'twins'
        ? fact('twins', { node: faulty.node })
        : fact(faulty.behaviour, {
            node: faulty.node,
            from: formatVirtualTime(faulty.fromMs),
            until: formatVirtualTime(faulty.untilMs),
          }),
    ),
    ...plan.clocks
      .filter(({ rate }) => Math.abs(rate - 1) > CLOCK_DRIFT_MIN)
      .map(({ node, rate }) => faultPhrase({ kind: 'clock-drift', node, rate, atMs: 0, untilMs: durationMs })),
    ...rates,
  ]
}
