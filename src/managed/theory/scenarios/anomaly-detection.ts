/**
 * Theory scenario: comparing replicas' metrics finds a faulty member, as long as the majority is healthy.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'anomaly-detection',
  number: 35,
  chapter: 'trends',
  seed: 1,
  picture: 'anomalies',
  takesSeconds: 0.8,
  title: t`Anomaly detection`,
  formula: 'xᵢ > 3 · median(xⱼ, j ≠ i) ⇒ i is unlike its siblings',
  explanation: [
    t`Five members work under changing load. The seed draws a fault in secret: a slow disk, a lossy link or a pause. Find the member in the charts, then compare your answer with the detector’s. It sees only the metrics that members report.`,
    t`A fixed threshold suits one cluster and not the next. Replicas offer a better reference: they do the same work at the same time, so load moves them together. A member that stays far above the median of the others has a problem of its own.`,
    t`Like consensus, this needs a healthy majority: if most members are slow, slow is normal. Quorate therefore also compares each metric with its own past, which takes longer to learn than this run lasts.`,
  ],
  source:
    'Kasick, Tan, Gandhi and Narasimhan, Black-Box Problem Diagnosis in Parallel File Systems, 2010; Page, Continuous Inspection Schemes, 1954',
  guess: {
    question: t`Pick your suspect in the charts. What does the detector compare it with?`,
    options: [t`Labelled examples of faults`, t`The other members`, t`The fault plan`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'struck',
      value: 1,
      min: 0,
      max: 5,
      step: 1,
      label: t`Members that the fault strikes`,
      hint: t`At 0, the detector must be silent.`,
    },
  ],
  runs: {
    kind: 'anomalies',
    title: t`Five members, one secret`,
    setup: { struck: { $: 'struck' }, durationMs: 40_000 },
  },
  holds: { says: t`The member that the plan struck is first in “what changed first”.` },
  breaks: {
    without: 'struck',
    // The removed assumption's name in the verdict.
    called: t`Only a minority is faulty`,
    settings: { struck: 3 },
    runsMax: 1,
    says: t`The fault strikes three of five members, and the detector takes them for normal.`,
  },
} satisfies Scenario
