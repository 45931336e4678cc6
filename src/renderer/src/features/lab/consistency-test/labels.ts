import { t } from '#core/base'

export const PROBE_VERDICT_LABELS = {
  kept: t`held`,
  broken: t`violated`,
  undecided: t`inconclusive`,
  untried: t`not checked`,
  refused: t`not supported`,
}

export const PROBE_PHASE_LABELS = {
  starting: t`Starting the clients`,
  running: t`Clients are reading and writing`,
  healing: t`Clearing the faults`,
  settling: t`Reading from every member, deleting the keys`,
  judging: t`Checking the history`,
}

export const PROBE_LEVEL_LABELS = {
  strong: t`strong`,
  causal: t`causal`,
  'read-your-writes': t`read your writes`,
  eventual: t`eventual`,
}

export const PROBE_MODEL_LABELS = { 'list-append': t`list-append`, bank: t`bank` }

export const LEVEL_MEANINGS = {
  'list-append': t`Transactions take effect one at a time, in real-time order.`,
  bank: t`Transfers never change the sum of all accounts.`,
  strong: t`Every read returns the latest write.`,
  causal: t`No client sees an effect before its cause.`,
  'read-your-writes': t`A client sees its own writes.`,
  eventual: t`All members eventually converge.`,
}

export const probeFaultLabels = (members: string) => ({
  partition: t`isolate ${members}`,
  kill: t`kill ${members}`,
  pause: t`pause ${members}`,
  slow: t`slow ${members}`,
})

export const PROBE_KIND_LABELS = { partition: t`partitions`, kill: t`kills`, pause: t`pauses`, slow: t`slow links` }

export const PROBE_WHY_LABELS = {
  cancelled: t`The test was cancelled.`,
  early: t`The test ended early.`,
  silent: t`No request got a response.`,
  open: t`The history is inconclusive.`,
}

export const PROBE_HELP_LABELS = {
  cancelled: t`All the test’s faults have been cleared.`,
  early: t`Run the test again once the cluster is running.`,
  silent: t`Heal the cluster, then run the test again.`,
  open: t`Clear other faults, or try fewer clients and a shorter duration.`,
}

export const probeHeadings = (level: string) => ({
  kept: t`Guarantee held: ${level}`,
  broken: t`Guarantee violated: ${level}`,
  undecided: t`Inconclusive: ${level}`,
})
