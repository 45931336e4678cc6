/** The base backup that replaces a member's data, its rehearsal, and the space that a copy or a rewind takes. */
import * as v from 'valibot'
import type { Effect } from '#console/operations/effects'
import type { Target } from '#console/operations/repair/hook'
import type { CopySize } from '#console/operations/repair/replace-data'
import { takesSpace } from '#console/operations/repair/steps'
import { json } from '../../columns'
import type { PostgresControl } from '../control'
import type { OwnFiles } from './own-files'

/** Of the leader, in bytes. */
export interface Sizes {
  readonly data: number
  readonly segment: number
  /** All of its WAL, which a rewind copies. */
  readonly wal: number
  /** What a standby comes to hold, as it recycles its WAL. */
  readonly usualWal: number
}

const SIZES = json(`select (select sum(pg_database_size(oid)) from pg_database)::float8 as data,
  pg_size_bytes(current_setting('wal_segment_size'))::float8 as segment,
  (select sum(setting::float8) * 1048576 from pg_settings where name in ('max_wal_size', 'wal_keep_size')) as "walMax"`)
const WAL_SIZE = 'select to_json(sum(size)::float8)::text from pg_ls_waldir()'
/** Those of the backup's start and end, and the one that the standby receives. */
const BACKUP_SEGMENTS = 3

export async function readSizes(control: PostgresControl): Promise<Sizes> {
  const { walMax, ...sizes } = await control.read(
    SIZES,
    v.object({ data: v.number(), segment: v.number(), walMax: v.number() }),
  )
  const wal = await control.read(WAL_SIZE, v.number()).catch(() => walMax)
  return { ...sizes, wal, usualWal: Math.min(wal, walMax) }
}

export function copySize({ data, segment, usualWal }: Sizes, own?: OwnFiles): CopySize {
  const wal = BACKUP_SEGMENTS * segment
  return { bytes: data + wal + (own?.bytes ?? 0), laterBytes: own?.walDirectory ? 0 : Math.max(0, usualWal - wal) }
}

/** Prints the bytes of its relations. */
export const DATA_BYTES = `echo "dataBytes=$(du -sbcL "$dir/base" "$dir/pg_tblspc" | tail -n 1 | cut -f1)"`

/** A rewind removes the member's own WAL last. */
export const rewindSpace = (target: Target, leader: Sizes | null, dataBytes: number): Effect[] =>
  !leader
    ? []
    : [
        takesSpace(target, Math.max(0, leader.data - dataBytes)),
        takesSpace(target, leader.wal, `${target.directory}/pg_wal`),
      ]

/** The other links lead to data, which the copy brings into the directory itself. */
export const isOwnLink = (link: string): boolean =>
  /^pg_(log|wal$|stat_tmp$|[^/]*\.conf)/.test(link) || !/^((base|global)(\/|$)|pg_)/.test(link)

export const rateOption = (rate: number | null): string => (rate ? `--max-rate=${Math.floor(rate / 1_024)}k` : '')

/** `connection` and `options` are shell words. The files get this member's group access, not the leader's. */
export const backupScript = (connection: string, options: string): string =>
  `pg_basebackup -w -d ${connection} -D "$new" --checkpoint=fast --no-manifest ${options}
case $(stat -c %A "$dir") in d???r*) chmod -R g+rX "$new" ;; *) chmod -R go= "$new" ;; esac
touch "$new/standby.signal"`

/**
 * The open session stands for the second connection and the slot with which a real backup streams its WAL. This one
 * fetches its WAL last, so if that is gone by then, all else has worked. Tablespaces cannot go to one pipe, so the
 * leader then discards the backup itself, which needs PostgreSQL 15.
 */
export const rehearsalScript = (connection: string, options: string): string =>
  `try() { pg_basebackup -w -d ${connection} -X fetch --checkpoint=fast --no-manifest ${options} "$@" 2>"$new/errors"; }
{
  echo "CREATE_REPLICATION_SLOT quorate_rehearsal_$$ TEMPORARY PHYSICAL;"
  { { try -D - -Ft || { grep -q 'single tablespace' "$new/errors" && try --target=blackhole; }; } &&
    touch "$new/passed"; } | wc -c >"$work/copy-bytes"
} | psql -Xwq -v ON_ERROR_STOP=1 -d ${connection}' replication=true' >/dev/null
[ -e "$new/passed" ] || grep -qE 'has already been removed|could not find (any )?WAL file' "$new/errors" ||
  { grep -v 'skipping special file' "$new/errors"; exit 1; }`
