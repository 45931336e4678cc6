/** Chooses between following, rewinding and copying, and says why. Pure. */
import type { Translations } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import { formatBytes } from '#core/observe'
import type { Rejoin } from '#console/operations/repair/hook'
import type { Survey } from '#console/operations/repair/host'
import { amountOf } from '#console/operations/repair/steps'
import { joined, text } from '#console/operations/verb'
import { formatLsn } from '../server'
import type { Examined } from './lost-wal'
import { segmentOf, type History } from './timelines'

export interface Evidence {
  readonly found: Survey
  readonly examined: Examined | null
  readonly history: History
  /** The leader's oldest WAL segment, without the timeline. Null if unknown, or if the member reads an archive. */
  readonly oldestSegment: string | null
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
  const { examined, found, history, oldestSegment } = evidence
  if (found.isIncomplete) return text('An earlier repair left its data incomplete.', '之前的修复使其数据不完整。')
  if (examined === null) return text('Its data directory is empty.', '其数据目录为空。')
  if (request.rebuild) return text('That was requested.', '这是所要求的。')
  if (examined.lacksWal && !found.isInUse)
    return text('The WAL of its last checkpoint is missing.', '缺少其最后一个检查点的 WAL。')
  const { fork, wasPrimary, end, segmentBytes } = examined
  const rewinds = mustRewind(evidence)
  if (rewinds && examined.timeline === history.timeline)
    return text(
      'Both wrote on timelines of one number, which pg_rewind cannot tell apart.',
      '两者在同一编号的时间线上写入，pg_rewind 无法区分。',
    )
  if (
    oldestSegment !== null &&
    oldestSegment > segmentOf(fork && (rewinds || wasPrimary) ? fork.at : end, segmentBytes)
  )
    return text(`${leader.name} no longer has the WAL that it needs.`, `${leader.name} 已没有它所需的 WAL。`)
  if (!rewinds) return null
  if (!examined.logsHints)
    return text('A rewind needs wal_log_hints or checksums.', '回退需要 wal_log_hints 或数据校验和。')
  if (examined.rewindFrom === null)
    return text(
      'A rewind needs its WAL from the last common checkpoint, which is gone.',
      '回退需要自最后一个共同检查点起的 WAL，但它已不存在。',
    )
  return whyNoRewind
}

export const linksRefusal = ({ member: { name } }: Rejoin, why: Translations, advice: Translations): Refusal => ({
  code: 'conditions-not-met',
  message: joined(
    text(`${name} needs a new copy.`, `${name} 需要重新复制。`),
    why,
    text(
      'Its data cannot be set aside, because of tablespaces, a linked WAL directory or a volume inside it.',
      '由于存在表空间、链接的 WAL 目录或挂载在其中的卷，无法将其数据移到一旁。',
    ),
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
      ? text(`${name} is rebuilt from ${leader.name}.`, `将从 ${leader.name} 重新复制 ${name}。`)
      : mustRewind(evidence)
        ? text(
            `${name} is rewound in place, because it diverged from ${leader.name} at ${at}.`,
            `${name} 已在 ${at} 与 ${leader.name} 分叉，将原地回退。`,
          )
        : text(
            `${name} has not diverged, and follows ${leader.name} as it is.`,
            `${name} 未分叉，将直接跟随 ${leader.name}。`,
          ),
    copy ?? text(`Its data takes ${size}, and ${free} are free.`, `其数据占用 ${size}，可用空间为 ${free}。`),
    amount &&
      text(
        `What only it has, ${amount.en}, is saved first in ${found.saved} on ${host}.`,
        `仅它拥有的 ${amount['zh-CN']}会先保存到 ${host} 上的 ${found.saved}。`,
      ),
  )
}
