/** Whether a server would start with the new values, and whether its host has the memory for them. */
import { t } from '#core/base'
import { formatBytes } from '#core/observe'
import { shellQuote } from '#main/ssh/shell'
import { besideServer } from '#console/operations/deployment'
import { fieldsOf } from '#console/operations/repair/host'
import { OperationError, type ClusterSnapshot, type Context, type Reason } from '#console/operations/verb'
import { commandFailure } from '#console/operations/command-failure'
import { asOwner, hostOf } from '../host'
import { SESSION_MEMORY } from './catalogue'
import { changedRows, growthOf, type Change } from './limits'
import type { ServerFacts } from './read'
import { amountOf } from './values'

/** Sessions and the kernel need the rest. */
const SHARED_SHARE_MAX = 0.8
/** Earlier versions do not tell the size of their shared memory. */
const SIZE_SINCE = 150_000

/** The memory of the host, or the lowest limit of the server's control groups. All in KiB. */
const MEMORY = String.raw`awk '/^(Mem(Total|Available)|HugePages_(Free|Rsvd)|Hugepagesize):/ { sub(":", "=", $1); print $1 $2 }' /proc/meminfo
group=/proc/$(head -n 1 postmaster.pid)/cgroup
{ for path in $(sed -n 's|^0::|/sys/fs/cgroup|p; s|^[0-9]*:memory:|/sys/fs/cgroup/memory|p' "$group"); do
  while [ "$path" != /sys/fs ]; do cat "$path/memory.max" "$path/memory.limit_in_bytes"; path=$(dirname "$path"); done
done; } 2>/dev/null | grep '^[0-9]' | sort -n | awk 'NR == 1 { printf "Limit=%.0f\n", $1 / 1024 }'`

/**
 * The server checks its settings and loads its libraries before it prints the size, but it also locks its directory, so
 * it gets one of its own. Certificates may have paths that are relative to the real one.
 */
const dryRun = (
  flags: readonly string[],
): string => String.raw`scratch=$(mktemp -d) || exit; trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/global" && cp PG_VERSION "$scratch" && cp global/pg_control "$scratch/global" || exit
ln -s "$PWD/postgresql.auto.conf" "$scratch"
PATH=$(sed -n '1s|/post[a-z]*\( ".*\)*$||p' postmaster.opts):$PATH
size() { { echo "config_file=$PWD/postgresql.conf"; sed 's/" "/\n/g; s/"$//; s/ "/\n/' postmaster.opts | sed -n 's/^--//; s/^-c//; s/^config-file=/config_file=/; /^[A-Za-z_.-]*=/p'
  printf '%s\n' "data_directory=$scratch" ssl=off "$@"; } | sed 's/^/--/' | tr '\n' '\0' | xargs -0 postgres -C shared_memory_size -D "$scratch" 2>&1; }
echo "Before=$(size | grep -x '[0-9]*')"
after=$(size ${flags.map((each) => shellQuote(each)).join(' ')}) && echo "After=$(echo "$after" | grep -x '[0-9]*')" || echo "Failure=$(echo "$after" | tail -n 1)"`

/** Runs a script in the data directory, as its owner. Throws if it fails, or without host access. */
export async function onHost(
  context: Pick<Context<unknown>, 'shell'>,
  { services }: ClusterSnapshot,
  {
    memberId: id,
    name,
    facts,
  }: Pick<Change, 'memberId' | 'name'> & { readonly facts: Pick<ServerFacts, 'directory' | 'version'> },
  script: string,
  { isStopped = false } = {},
): Promise<string> {
  const service = services[id]
  if (service === undefined) throw new OperationError({ message: t`Quorate has no access to the host of ${name}.` })
  const host = hostOf({ id, name }, { ...service, pgdata: facts.directory }, facts.version)
  const lines = `${host.preamble}\n${asOwner(`{\n${script}\n}`)}`
  // A container that keeps restarting would end a script that runs in it.
  const result = await context.shell(id, isStopped ? lines : besideServer(service, lines))
  if (result.exitCode !== 0) throw new OperationError(commandFailure(host, result))
  return result.output
}

const memoryIn = (fields: Readonly<Record<string, string>>): number =>
  1_024 * Math.min(Number(fields['MemTotal']), Number(fields['Limit'] ?? Infinity))

const unknownMemory = (name: string): OperationError =>
  new OperationError({ message: t`The memory of the host of ${name} cannot be read.` })
const CHOOSE_LOWER = t`Choose a lower value, or give the member more memory first.`

export const raisedSessionMemory = (change: Change) =>
  changedRows(change).filter((row) => SESSION_MEMORY.includes(row.name) && growthOf(row) > 0)

export async function whyNoSessionMemory(
  context: Context<unknown>,
  cluster: ClusterSnapshot,
  change: Change,
): Promise<Reason | null> {
  const rows = raisedSessionMemory(change)
  if (rows.length === 0) return null
  const total = memoryIn(fieldsOf(await onHost(context, cluster, change, MEMORY)))
  if (Number.isNaN(total)) throw unknownMemory(change.name)
  const large = rows.find((row) => amountOf(row, row.wanted) > total / 2)
  if (large === undefined) return null
  return {
    message: t`A single session could take ${large.wanted} for ${large.name}, and ${change.name} has ${formatBytes(total)} of memory.`,
    advice: CHOOSE_LOWER,
  }
}

export async function whyNoStart(
  context: Context<unknown>,
  cluster: ClusterSnapshot,
  change: Change,
  running: { readonly hugePages: string; readonly sharedBuffersBytes: number },
): Promise<Reason | null> {
  const [{ name, facts }, rows] = [change, changedRows(change)]
  const flags = rows.map((row) => `${row.name}=${row.wanted}`)
  const canAsk = facts.version >= SIZE_SINCE
  const fields = fieldsOf(await onHost(context, cluster, change, canAsk ? `${MEMORY}\n${dryRun(flags)}` : MEMORY))
  const [failure, total] = [fields['Failure']?.replace(/.*FATAL: +/, ''), memoryIn(fields)]
  // If it fails with the current values too, the check is at fault.
  if (canAsk && !fields['Before'])
    throw new OperationError({ message: t`The new values could not be tried on ${name}: ${failure ?? 'postgres -C'}` })
  if (failure !== undefined)
    return { message: t`${name} would not start: ${failure}`, advice: t`Choose another value.` }
  if (Number.isNaN(total)) throw unknownMemory(name)
  const buffers = rows.find((row) => row.name === 'shared_buffers')
  const before = canAsk ? Number(fields['Before']) * 2 ** 20 : running.sharedBuffersBytes
  const after = canAsk ? Number(fields['After']) * 2 ** 20 : before + (buffers ? growthOf(buffers) : 0)
  const bytes = (key: string): number => 1_024 * Number(fields[key] ?? 0)
  if ((rows.find((row) => row.name === 'huge_pages')?.wanted ?? running.hugePages) === 'on') {
    const free = (Number(fields['HugePages_Free'] ?? 0) - Number(fields['HugePages_Rsvd'] ?? 0)) * bytes('Hugepagesize')
    const available = free + (running.hugePages === 'on' ? before : 0)
    if (after <= available) return null
    return {
      message: t`${name} would not start: it needs ${formatBytes(after)} of huge pages, and its host has ${formatBytes(available)} for it.`,
      advice: t`Raise vm.nr_hugepages on the host first, or use huge_pages = try.`,
    }
  }
  const available = Math.min(SHARED_SHARE_MAX * total, before + bytes('MemAvailable'))
  if (after <= Math.max(before, available)) return null
  return {
    message: t`${name} would need ${formatBytes(after)} of shared memory, and only ${formatBytes(available)} can be spared.`,
    advice: CHOOSE_LOWER,
  }
}
