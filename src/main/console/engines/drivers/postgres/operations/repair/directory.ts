/** The shell functions for a data directory, and the proof of whose it is. Pure. */
import { shellQuote } from '#main/ssh/shell'
import { factsOf, reportedDirectory } from '#console/operations/member-facts'
import type { Repair, Target } from '#console/operations/repair/hook'
import { addressOf } from '#console/operations/repair/address'
import { isLocalHost } from '../../identity'
import { FACTS } from '../facts'
import { OWN_FUNCTIONS } from './own-files'

/**
 * `configured ARGUMENT…` runs postgres with the options of its last start, which on Debian name its configuration.
 * While the data is incomplete, its settings are in "$home/own", and the directory has a mode in which PostgreSQL does
 * not start. Base backups skip whatever is named like `aside`.
 */
const FUNCTIONS = String.raw`export TZ=UTC PGCONNECT_TIMEOUT=3
configured() { { printf '%s\n' -D "$dir"; sed 's/" "/\n/g; s/"$//; s/ "/\n/' "$options" | sed '1d; /^-D$/,+1d'; } | xargs -d '\n' postgres "$@"; }
setting() { if is_marked; then cat "$home/own/$1"; else configured -C "$1" | tail -n 1; fi 2>/dev/null; }
bar() { chmod o+x "$dir"; }; unbar() { chmod g-w,o= "$dir"; }; aside=/pgsql_tmp_old_data
${OWN_FUNCTIONS}`

/** An entrypoint resets the directory's mode, and would initialise an empty one. initdb refuses one with any file. */
const BAR_ENTRYPOINT = `
bar() { chmod o+x "$dir"; : >"$dir/.quorate-incomplete"; }
unbar() { chmod g-w,o= "$dir"; rm -f "$dir/.quorate-incomplete"; }`

export interface Identity {
  readonly directory: string
  /** See `Target.configured`. */
  readonly configured?: string | undefined
  readonly systemId: string
  readonly major: number
  /** A shell test that tells it from other members on its host, by "$port". */
  readonly isOwnPort: string
  /** An empty directory proves nothing, so the server or its start command must have named it. */
  readonly mayBeEmpty: boolean
}

/** Suffices to read a directory, also if no member has ever responded. */
interface PartialIdentity extends Omit<Identity, 'systemId' | 'major'> {
  readonly systemId: string | undefined
  /** Default: that of the directory. */
  readonly major?: number
  /** A missing directory counts as an empty one. */
  readonly mayBeMissing?: true
}

/** All members share the system identifier, so the directory must also have the member's name, or address and port. */
function proofOf(
  { cluster, member }: Repair,
  { systemId, isOwnPort, mayBeEmpty, mayBeMissing }: PartialIdentity,
): string {
  const [{ host }, reported] = [addressOf(cluster, member.id), reportedDirectory(cluster, member.id)]
  const isShared = cluster.moment.expected.some(
    ({ id }) => id !== member.id && reportedDirectory(cluster, id) === reported,
  )
  // Every host has a loopback address.
  const isByPath = reported !== undefined && !(isShared && isLocalHost(host))
  const isHere = `has_address ${shellQuote(host)} || fail "This host does not have the address" ${shellQuote(`${host}.`)}`
  return `${reported === undefined ? '' : `[ "$dir" = "$(readlink -m ${shellQuote(reported)})" ] || fail "Its data is not in $dir, but in" ${shellQuote(`${reported}.`)}`}
${mayBeMissing ? '[ ! -e "$dir" ] || ' : ''}[ -r "$dir" ] || fail "$dir is missing, or $(id -un) may not read it."
if [ -z "$(entries "$dir" -print -quit)" ]; then ${mayBeEmpty ? isHere : 'fail "$dir is empty."'}
else
  [ "$(od -An -tu8 -N8 "$dir/global/pg_control" | tr -d ' ')" ${systemId === undefined ? "!= ''" : `= ${shellQuote(systemId)}`} ] || fail "$dir does not hold the data of this cluster."
  [ -O "$dir/PG_VERSION" ] || fail "$dir does not belong to $(id -un)."
  if [ "$(setting cluster_name)" != ${shellQuote(member.name)} ]; then
    ${isHere}
    port=$(sed -n 4p "$dir/postmaster.pid" 2>/dev/null | grep . || setting port)
    ${isByPath ? ':' : `[ -n "$port" ] && ${isOwnPort} || fail "Nothing shows that $dir, with the port $port, is its directory."`}
  fi
fi`.trim()
}

export function targetOf(repair: Repair, identity: PartialIdentity): Target {
  const { directory, configured, major = '$(cat "$dir/PG_VERSION" 2>/dev/null)' } = identity
  const binDir = factsOf(repair, { syntax: FACTS.syntax }).binDir[0]?.value
  const prelude = `options=$dir/postmaster.opts; ! is_marked || options=$home/own/files/postmaster.opts
PATH=${binDir === undefined ? '' : `${shellQuote(binDir)}:`}$(sed -n '1s|/post[a-z]*\\( ".*\\)*$|:|p' "$options" 2>/dev/null)/usr/lib/postgresql/${major}/bin:/usr/pgsql-${major}/bin:$PATH
${FUNCTIONS}${repair.service.deployment ? BAR_ENTRYPOINT : ''}`
  return { ...repair, directory, configured, prelude, proof: proofOf(repair, identity) }
}
