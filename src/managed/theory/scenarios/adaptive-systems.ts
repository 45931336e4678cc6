/**
 * Theory scenario: an adaptive failure detector stays accurate on a noisy link, where a fixed timeout does not.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'adaptive-systems',
  number: 34,
  chapter: 'trends',
  seed: 1,
  picture: 'noisy-day',
  takesSeconds: 0.1,
  title: t`Adaptive systems`,
  formula: 'timeout = clamp(k · max(response times), least, most)',
  explanation: [
    t`A failure detector cannot distinguish a slow member from a dead one. It can only choose how long to wait: a short timeout accuses healthy members, and a long one notices failures late.`,
    t`An adaptive detector follows the link. Here a member is polled every second for a day. The timeout falls while the link is quiet, and rises when pauses begin at 08:00. At midnight the member really hangs.`,
    t`Adaptation needs a long memory, because pauses are rare, and a bound, or a failing link would teach the detector to wait forever. The link is a model; the detector is the one that Quorate uses for attached members.`,
  ],
  source: 'Chen, Toueg and Aguilera, On the Quality of Service of Failure Detectors, 2002',
  guess: {
    question: t`One response in twenty is delayed by up to 1.6 s. How often does a fixed timeout of 1 s accuse the member in half a day?`,
    options: [t`A few times`, t`Dozens of times`, t`Hundreds of times`],
    answer: 2,
  },
  assumptions: [
    { kind: 'slider', id: 'pause', value: 1_600, min: 400, max: 2_000, step: 400, label: t`Longest pause, ms` },
    { kind: 'switch', id: 'learns', value: true, label: t`The timeout is learnt`, hint: t`If off: it is always 1 s.` },
  ],
  runs: {
    kind: 'noisy-day',
    title: t`A link that grows noisy`,
    setup: { pauseMs: { $: 'pause' }, timeout: { $: 'learns', on: 'learnt', off: 'fixed' } },
  },
  holds: { says: t`The member is wrongly suspected at most once a day, and its hang is noticed within the bound.` },
  breaks: {
    without: 'learns',
    settings: { learns: false },
    runsMax: 1,
    says: t`A fixed timeout accuses a healthy member all afternoon.`,
  },
} satisfies Scenario
