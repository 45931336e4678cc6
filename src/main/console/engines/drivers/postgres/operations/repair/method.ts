/** Chooses between following, rewinding and copying, and says why. Pure. */
import { joined, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import { formatBytes } from '#core/observe'
import type { Rejoin } from '#console/operations/repair/hook'
import type { Survey } from '#console/operations/repair/host'
import { amountOf } from '#console/operations/repair/steps'
import { formatLsn } from '../server'
import type { Examined } from './lost-wal'
import { segmentOf, type History } from './timelines'

export interface Evidence {
  readonly found: Survey
  readonly examined: Examined | null
  readonly history: History
  /** The leader's oldest WAL segment, without the timeline. Null if unknown, or if the member reads an archive. */
  readonly oldestSegment: string | null
  /** The member's last WAL segment, likewise, if it is a standby that has not diverged. */
  readonly lastSegment?: string | undefined
  /** Tablespaces, or a WAL directory that is a link to no usable place outside. */
  readonly hasLinks: boolean
}

export const OLDEST_SEGMENT = `select to_json(min(substr(name, 9) collate "C"))::text from pg_ls_waldir() where length(name) = 24`
export const HAS_LINKS = `[ -z "$(ls -A "$dir/pg_tblspc")" ] || echo links=yes
[ ! -L "$dir/pg_wal" ] || case $(readlink -m "$dir/pg_wal") in "$dir"/*) false ;; *) [ -w "$dir/pg_wal/" ] ;; esac || echo links=yes`

/** A primary that still runs diverges by its shutdown at the latest. */
export const mustRewind = ({ examined, found }: Evidence): boolean =>
  examined !== null && (examined.hasDiverged || (examined.wasPrimary && found.isInUse))

/** Null if it can follow or rewind. `whyNoRewind` is an obstacle outside its files. */
export function whyCopy(
  { request, leader }: Rejoin,
  evidence: Evidence,
  whyNoRewind: Translations | null,
): Translations | null {
  const { examined, found, history, oldestSegment, lastSegment } = evidence
  if (found.isIncomplete) return t`An earlier repair left the member’s data incomplete.`
  if (examined === null) return t`The member’s data directory is empty.`
  if (request.rebuild) return t`A rebuild was requested.`
  if (examined.lacksWal && !found.isInUse) return t`The WAL for the member’s last checkpoint is missing.`
  const { fork, wasPrimary, end, segmentBytes } = examined
  const rewinds = mustRewind(evidence)
  if (rewinds && examined.timeline === history.timeline)
    return t`Both servers wrote on timelines with the same ID, which pg_rewind cannot tell apart.`
  const neededSegment = lastSegment ?? segmentOf(fork && (rewinds || wasPrimary) ? fork.at : end, segmentBytes)
  if (oldestSegment !== null && oldestSegment > neededSegment)
    return t`${leader.name} no longer has the WAL that the member needs.`
  if (!rewinds) return null
  if (!examined.logsHints) return t`A rewind needs wal_log_hints or checksums.`
  if (examined.rewindFrom === null)
    return t`A rewind needs the member’s WAL from the last common checkpoint, and that WAL is gone.`
  return whyNoRewind
}

export const linksRefusal = ({ member: { name } }: Rejoin, why: Translations, advice: Translations): Refusal => ({
  code: 'conditions-not-met',
  message: joined(
    t`${name} needs a new copy of the data.`,
    why,
    t`The member’s data cannot be moved aside, because it has tablespaces, a linked WAL directory or a volume mounted inside it.`,
  ),
  advice,
})

/** `copy` says why it is copied, and how much. */
export function summaryOf(
  { member: { name }, leader, service: { host } }: Rejoin,
  evidence: Evidence,
  copy: Translations | null,
): Translations {
  const { examined, found } = evidence
  const [at, size, free] = [formatLsn(examined?.fork?.at ?? 0n), formatBytes(found.bytes), formatBytes(found.freeBytes)]
  const amount = examined?.lost.state === 'on-disk' ? amountOf(examined.lost) : undefined
  return joined(
    copy
      ? t`${name} will be rebuilt from ${leader.name}.`
      : mustRewind(evidence)
        ? t`${name} will be rewound in place, because it diverged from ${leader.name} at ${at}.`
        : t`${name} has not diverged, and will follow ${leader.name} with its existing data.`,
    copy ?? t`The member’s data takes up ${size}, and ${free} of disk space is free.`,
    amount && t`The member’s unreplicated WAL (${amount}) will be saved first in ${found.saved} on ${host}.`,
  )
}
