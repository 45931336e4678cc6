/**
 * Describes a plan's parameters other than its faults: the system model, the read mode, Byzantine members
 * and drifting clocks.
 */
import { t } from '#core/base'
import { PROTOCOLS } from '#managed/core/protocols'
import type { SimulationPlan } from '#managed/sim'
import { formatVirtualTime, faultText } from '../../composables/simulation/event-messages'
import { labelIn, tr } from '../../ui/i18n'

const READ_FACTS = { index: t`Quorum reads`, lease: t`Lease reads` }

const conflictFacts = ({ level, node, from, until }: { level: string; node: string; from: string; until: string }) => ({
  'last-write': t`Clients request ${level}; the last write wins`,
  siblings: t`Clients request ${level}; siblings are kept`,
  equivocate: t`${node} equivocates from ${from} to ${until}`,
  forge: t`${node} forges messages from ${from} to ${until}`,
  replay: t`${node} replays old messages from ${from} to ${until}`,
  withhold: t`${node} withholds messages from ${from} to ${until}`,
  garbage: t`${node} sends garbage from ${from} to ${until}`,
  silent: t`${node} is silent from ${from} to ${until}`,
  reuse: t`${node} reuses others’ valid messages out of context from ${from} to ${until}`,
  starve: t`${node} starves one client from ${from} to ${until}`,
  foresee: t`${node} predicts read markers from ${from} to ${until}`,
})

/** The smallest clock drift that is mentioned. */
const CLOCK_DRIFT_MIN = 0.1

export function summarizePlan(plan: SimulationPlan): readonly string[] {
  const { synchrony, network, durationMs } = plan
  const model =
    synchrony.kind === 'asynchronous'
      ? tr`Asynchronous: message delays are unbounded`
      : synchrony.kind === 'synchronous'
        ? tr`Synchronous: no message takes longer than ${Math.round(synchrony.deltaMs)} ms`
        : tr`Partially synchronous: ${Math.round(synchrony.deltaMs)} ms at most from ${formatVirtualTime(synchrony.stabilisedAtMs)} on`
  const rates = (
    [
      ['loss', network.lossShare],
      ['duplication', network.duplicationShare],
      ['reordering', network.reorderingShare],
    ] as const
  )
    .filter(([, share]) => share > 0)
    .map(([kind, share]) => faultText({ kind, share, atMs: 0, untilMs: durationMs }))
  return [
    model,
    ...('reads' in PROTOCOLS[plan.protocol].options ? [labelIn(READ_FACTS, plan.options.readMode)] : []),
    ...(plan.store
      ? [labelIn(conflictFacts({ level: plan.store.level, node: '', from: '', until: '' }), plan.store.conflicts)]
      : []),
    ...plan.byzantine.map((faulty) =>
      faulty.kind === 'twins'
        ? tr`${faulty.node} is Byzantine: two copies of it run`
        : labelIn(
            conflictFacts({
              level: '',
              node: faulty.node,
              from: formatVirtualTime(faulty.fromMs),
              until: formatVirtualTime(faulty.untilMs),
            }),
            faulty.behaviour,
          ),
    ),
    ...plan.clocks
      .filter(({ rate }) => Math.abs(rate - 1) > CLOCK_DRIFT_MIN)
      .map(({ node, rate }) => faultText({ kind: 'clock-drift', node, rate, atMs: 0, untilMs: durationMs })),
    ...rates,
  ]
}
