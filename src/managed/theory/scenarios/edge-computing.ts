/**
 * Theory scenario: store and forward preserves an edge site's history, as long as the buffer outlasts the outage.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'edge-computing',
  number: 36,
  chapter: 'trends',
  seed: 1,
  picture: 'edge',
  takesSeconds: 0.1,
  title: t`Edge computing`,
  formula: 'buffer > outage ⇒ history(centre) = history(edge)',
  explanation: [
    t`An edge node runs where the data arises. Here an agent samples a cluster once a second and evaluates the alert rule on site, so it responds within seconds, even while the link to the centre is down.`,
    t`It filters: only changes cross the link. And it stores and forwards: a sample stays in its buffer until the centre acknowledges it. A lost acknowledgement makes a page arrive twice, so the centre discards what it already has.`,
    t`No buffer is endless. If the outage lasts longer, the oldest samples are lost, and the centre must show a gap instead of a quiet time. This run is a model. In Quorate, quorate serve is the edge node, and keeps its history for the retention period.`,
  ],
  source:
    'Satyanarayanan, The Emergence of Edge Computing, 2017; Fall, A Delay-Tolerant Network Architecture for Challenged Internets, 2003',
  guess: {
    question: t`The link to the centre is cut for ten minutes, and meanwhile the leader at the site fails. When does the alert fire?`,
    options: [t`Within seconds`, t`When the link is back`, t`Never`],
    answer: 0,
  },
  assumptions: [
    { kind: 'slider', id: 'cut', value: 10, min: 0, max: 20, step: 1, label: t`Minutes without the link` },
    { kind: 'slider', id: 'buffer', value: 15, min: 1, max: 30, step: 1, label: t`Minutes that the buffer holds` },
    {
      kind: 'switch',
      id: 'local',
      value: true,
      label: t`The site evaluates the alert rule`,
      hint: t`If off: the centre does.`,
    },
    {
      kind: 'switch',
      id: 'filter',
      value: true,
      label: t`Only changes are sent`,
      hint: t`If off: every sample is sent whole.`,
    },
  ],
  runs: {
    kind: 'edge',
    title: t`Half an hour at a site`,
    setup: {
      cutSeconds: { $: 'cut', times: 60 },
      bufferSeconds: { $: 'buffer', times: 60 },
      alertsAt: { $: 'local', on: 'site', off: 'centre' },
      sends: { $: 'filter', on: 'changes', off: 'samples' },
    },
  },
  holds: { says: t`The site alerts during the cut. Afterwards the centre has the whole history, once and in order.` },
  breaks: {
    without: 'buffer',
    // The removed assumption's name in the verdict.
    called: t`The buffer outlasts the outage`,
    settings: { buffer: 4 },
    runsMax: 1,
    says: t`The buffer holds four minutes: the rest is lost, and the centre reports the gap.`,
  },
} satisfies Scenario
