/**
 * A cluster that replays another from an archive has no connection to lose. If the archive is gone, only the age of the
 * last replayed commit shows it. Pure.
 */
import type { EngineRule } from '#contract/engines'
import { t } from '#core/base'
import type { Reading } from '#core/observation'
import { reworded, STEPS } from '#core/observe/steps'

/** The start of the rules' codes. */
type Prefix = 'postgres.cnpg-' | 'patroni.'

/** Well above the usual values of archive_timeout. */
const STALE_AFTER_MS = 3_600_000
const ATTACH_SOURCE = t`Attach the source cluster too, to see the primary.`

export const archiveReplayRules = (prefix: Prefix): EngineRule[] => [
  {
    code: `${prefix}archive-stale`,
    severity: 'warning',
    limit: { value: STALE_AFTER_MS, unit: 'ms' },
    pendingForMs: 30_000,
    source: 'Quorate',
    opens: 'logs',
    shows: [],
    step: reworded(STEPS.readLog, t`Check {name}’s log for restore errors, and then the source’s WAL archiver.`),
    title: t`Replay from the archive is stale`,
    message: t`The last commit that {name} replayed from the archive is at least {valueMs} old. The source may simply be idle.`,
    advice: t`Check this member’s log for restore errors, and check the source’s archiver. If the source is often idle, raise this rule’s limit.`,
  },
  {
    code: `${prefix}archive-age`,
    kind: 'layout',
    limit: { value: 0, unit: 'ms' },
    title: t`Age of the last replayed commit`,
    message: t`The last commit replayed from the archive is {valueMs} old.`,
    cause: t`The cluster restores WAL from an archive, and does not stream from its source.`,
    advice: ATTACH_SOURCE,
  },
  {
    code: `${prefix}archive-unchecked`,
    kind: 'layout',
    title: t`Lag behind the source is unknown`,
    message: t`The lag behind the source cannot be checked: the age of the last replayed commit is unknown.`,
    cause: t`No commit has been replayed since the server started, or its time cannot be read.`,
    advice: ATTACH_SOURCE,
  },
]

/** `ageMs` is undefined if it is unknown. The configured `delayMs` does not count towards the limit. */
export const archiveReplayReadings = (prefix: Prefix, ageMs: number | undefined, delayMs = 0): Reading[] =>
  ageMs === undefined
    ? [{ rule: `${prefix}archive-unchecked` }]
    : [
        { rule: `${prefix}archive-age`, value: ageMs },
        { rule: `${prefix}archive-stale`, value: ageMs - delayMs },
      ]
