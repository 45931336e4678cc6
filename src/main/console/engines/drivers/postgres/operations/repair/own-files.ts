/** What a data directory holds beside the data. A rewind or a copy would replace that by the primary's. */
import { listedNames, t, type Translations } from '#core/base'
import type { Target } from '#console/operations/repair/hook'
import { fieldsOf, namesOf, readHost } from '#console/operations/repair/host'
import type { Condition, Context } from '#console/operations/verb'
import { naming } from '#console/engines/naming'
import { CONFIGURED_PATHS } from './configured-paths'

const OWN_FOLDERS = String.raw`-name 'log*' -o -name '*_log' -o -name '*.d' -o -name 'conf*' -o -name ssl -o -name tls -o -name 'cert*'`
const NO_DATA = `! -name base ! -name global ! -name 'pg_*'`
const OWN_LINKS = String.raw`\( ${NO_DATA} -o -name pg_log -o -name pg_stat_tmp \)`
/** Matches the paths that always come from the primary, whatever the configuration names. */
const SERVER_PATHS = `'^(${[
  'base|global|PG_VERSION|backup_label|tablespace_map|postmaster.pid|[a-z]*[.]signal',
  'pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact)',
].join('|')})(/|$)'`
/** Turns paths into an extended regular expression for their first components. */
const AS_PATTERN = String.raw`grep -vE ${SERVER_PATHS} | cut -d/ -f1 | sed 's/[][\.*+?(){}|^$]/\\&/g' | paste -sd'|'`
/** The saved pattern holds while the configuration is taken away or replaced. */
const IS_CONFIGURED = `\\( -regextype posix-extended -regex ".*/(\${q_configured-$(cat "$home/own/configured" 2>/dev/null)})" \\)`

/**
 * `own` is `find` for the member's files, links and usual folders, and for any folder that its configuration reads
 * from. `extra` is for its other folders, which may be the data of an extension, so the primary's win. While the data
 * is incomplete, both are in "$home/own".
 * `take PATH` moves something out of the way of a dry run, until `put_back`.
 */
export const OWN_FUNCTIONS = String.raw`own() {
  entries "$dir" \( ${IS_CONFIGURED} -o -type d \( ${OWN_FOLDERS} \) -o -type l ${OWN_LINKS} -o ! -xtype d ! -type s \
    ! -name PG_VERSION ! -name 'backup_label*' ! -name backup_manifest ! -name 'tablespace_map*' ! -name postmaster.pid ! -name '*.signal' \) "$@"
}
extra() { entries "$dir" -type d ${NO_DATA} ! \( ${OWN_FOLDERS} \) ! ${IS_CONFIGURED} "$@"; }
own_links() { own -exec sh -c 'find "$@" -type l' sh {} + | cut -c$(($(printf %s "$dir" | wc -c) + 2))-; }
take() { mkdir -p "$(dirname "$home/taken/$1")"; mv -T "$dir/$1" "$home/taken/$1"; }
put_back() {
  [ -d "$home/taken" ] || return 0
  ! grep -qs /rejoin-in-progress "$dir/postgresql.auto.conf" || q_stand_in=postgresql.auto.conf
  find "$home/taken" ! -type d -printf '%P\n' | sort -r | while read -r f; do
    [ "$f" != "$q_stand_in" ] && [ -e "$dir/$f" ] || mv -fT "$home/taken/$f" "$dir/$f" || exit
  done && rm -r "$home/taken"
}`

const SIZE = `{ own -exec du -sk {} +; extra -exec du -sk {} +; } | awk '{ sum += $1 } END { printf "%.0f", sum * 1024 }'`

/** A copy belongs to the server's user, and PostgreSQL then rejects a key, whatever its name, that others may read. */
export const KEEP_OWN = `${CONFIGURED_PATHS}
if ! is_marked; then
  put_back; rm -rf "$home/own"; mkdir "$home/own"; configured_paths | ${AS_PATTERN} >"$home/own/configured"
  need "$(${SIZE})" "$home"; mkdir -p "$home/own/files" "$home/own/extra"
  own -exec cp -a --reflink=auto -t "$home/own/files" {} +; extra -exec cp -a --reflink=auto -t "$home/own/extra" {} +
  find "$home/own" -type f -perm /077 -size -64k \\( -name '*.key' -o -exec grep -q 'PRIVATE KEY' {} \\; \\) -printf '%P\\n' | while read -r f; do
    [ -O "$dir/\${f#*/}" ] || chmod go= "$home/own/$f"
  done
  for name in primary_conninfo primary_slot_name shared_preload_libraries; do setting $name >"$home/own/$name"; done; sync -f "$home"
fi
if [ -L "$dir/pg_wal" ]; then
  mkdir -p "$home/own"; cp -aT "$dir/pg_wal" "$home/own/wal-link"; readlink -f "$dir/pg_wal" >"$home/own/wal-directory"; sync -f "$home"
fi`

/** What was a link may have become one of the primary's folders. */
export const RESTORE_OWN = `if is_marked && [ -n "$(ls -A "$home/own/files")" ]; then
  own -exec rm -rf {} +; entries "$home/own/files" -type l ${OWN_LINKS} -printf '%P\\0' | (cd "$dir" && xargs -0r rm -rf --one-file-system --)
  entries "$home/own/files" -exec cp -a --reflink=auto -t "$dir" {} +
  entries "$home/own/extra" -printf '%P\\n' 2>/dev/null | while read -r f; do
    [ ! -e "$dir/$f" ] || continue
    rm -rf "$dir/.quorate-part"; cp -a --reflink=auto "$home/own/extra/$f" "$dir/.quorate-part"; mv "$dir/.quorate-part" "$dir/$f"
  done
fi`

/** Paths are relative to the data directory, and the lists are cut short. */
export interface OwnFiles {
  /** Where they are kept meanwhile. */
  readonly home: string
  readonly bytes: number
  readonly names: readonly string[]
  readonly links: readonly string[]
  readonly extra: readonly string[]
  /** Files that the configuration reads in PostgreSQL's own folders. */
  readonly amongData: readonly string[]
  /** Of other users. */
  readonly foreign: readonly string[]
  /** Unreadable, folders that cannot be emptied, or mount points. */
  readonly stuck: readonly string[]
  /** Old data that an earlier copy has kept on a mount point. */
  readonly oldData: readonly string[]
  /** Where pg_wal leads, if it is a link; otherwise ''. */
  readonly walDirectory: string
}

const DESCRIBE = String.raw`list() { echo "$1=$(sort | head -n 40 | cut -c1-80 | paste -s)"; }
within() { { own -printf './%P\0'; extra -printf './%P\0'; } | (cd "$dir"; xargs -0rI@ find @ "$@") | cut -c3-; }
echo "home=$home"; find "$dir" -maxdepth 1 -name '.quorate-old-*' -printf '%P\n' | list oldData
echo "wal=$(if [ -L "$dir/pg_wal" ]; then readlink -m "$dir/pg_wal"; else ! is_marked || cat "$home/own/wal-directory"; fi)"
if is_marked; then echo "bytes=$(du -sb "$home/own" | cut -f1)"; exit 0; fi
${CONFIGURED_PATHS}
paths=$(configured_paths); q_configured=$(printf '%s\n' "$paths" | ${AS_PATTERN})
printf '%s\n' "$paths" | grep -E ${SERVER_PATHS} | grep / | list amongData
echo "bytes=$(${SIZE})"
own -printf '%P\n' | list names; own_links | list links; extra -printf '%P\n' | list extra
within ! -type l ! -user "$(id -u)" | list foreign
{ within ! -type l ! -readable; within -type d ! -empty ! -writable; within -maxdepth 0 -type d -exec mountpoint -q {} \; -print; } | list stuck`

export async function readOwnFiles(context: Pick<Context<unknown>, 'shell'>, target: Target): Promise<OwnFiles> {
  const fields = fieldsOf(await readHost(context, target, DESCRIBE))
  return {
    home: fields['home'] ?? target.directory,
    bytes: Number(fields['bytes'] ?? 0),
    names: namesOf(fields['names']),
    links: namesOf(fields['links']),
    extra: namesOf(fields['extra']),
    amongData: namesOf(fields['amongData']),
    foreign: namesOf(fields['foreign']),
    stuck: namesOf(fields['stuck']),
    oldData: namesOf(fields['oldData']),
    walDirectory: fields['wal'] ?? '',
  }
}

export const keepsOwnCondition = <Control>({ member: { name } }: Target, own: OwnFiles): Condition<Control> => ({
  code: 'own-files-kept',
  text: t`${name}’s own files can be preserved`,
  check() {
    const names = own.stuck.join(', ')
    if (!names) return null
    return {
      message: t`These paths are mount points, or the data directory’s owner cannot read or empty them: ${listedNames(names)}.`,
      advice: t`Move those paths out of the data directory, and link to them if the server needs them.`,
    }
  },
})

export const rewindRemoves = (own: OwnFiles): Translations[] =>
  naming(own.oldData, (list) => t`A rewind will remove the old data left by earlier rebuilds: ${list}.`)

/** What does not come back as it was, although Quorate keeps the member's own files. */
export const ownWarnings = ({ leader }: Target, own: OwnFiles): Translations[] => [
  ...naming(
    own.amongData,
    (list) =>
      t`The configuration refers to these files, which are inside PostgreSQL’s own folders and will be replaced by the primary’s files: ${list}.`,
  ),
  ...naming(own.foreign, (list) => t`Ownership of these files will change to the data directory’s owner: ${list}.`),
  ...naming(
    own.extra,
    (list) =>
      t`Each of these folders will be replaced if ${String(leader?.name)} has a folder with the same name, and kept otherwise: ${list}.`,
  ),
]

export const slotWarnings = ({ member: { name } }: Target, slots: readonly string[]): Translations[] =>
  naming(slots, (list) => t`${name} will lose these replication slots: ${list}.`)
