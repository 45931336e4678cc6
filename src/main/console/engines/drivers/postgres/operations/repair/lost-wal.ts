/** Finds, lists and saves the WAL that only one member has. */
import { LISTED_WRITES_MAX, type FoundWrites } from '#contract/lost-writes'
import { t } from '#core/base'
import type { Target } from '#console/operations/repair/hook'
import { fieldsOf, PLAN_AGAIN, readHost } from '#console/operations/repair/host'
import { proven } from '#console/operations/repair/shell'
import { measureSave, saveStep, takesSpace, type SaveSize } from '#console/operations/repair/steps'
import { OperationError, type Context, type Step } from '#console/operations/verb'
import { formatLsn } from '../server'
import { KEEP_OWN, type OwnFiles } from './own-files'
import { forkOf, hex, parseLsn, parseSwitches, segmentOf, type Fork, type History } from './timelines'

type Shell = Pick<Context<unknown>, 'shell'>

/** What a member's files say. */
export interface Disk extends History {
  readonly wasPrimary: boolean
  readonly segmentBytes: number
  readonly checkpoint: string
  readonly redo: string
  /** Its WAL reaches at least this far. */
  readonly end: string
  /** With wal_log_hints or checksums. */
  readonly logsHints: boolean
  /** Without the WAL of its last checkpoint, it cannot start. */
  readonly lacksWal: boolean
  readonly fork: Fork | null
}

export interface Examined extends Disk {
  readonly hasDiverged: boolean
  /** The redo position of the last checkpoint before the fork; null if that WAL is gone. */
  readonly rewindFrom: string | null
  readonly lost: FoundWrites
}

/** A plan has to be quick. The step that saves has no such limit. */
export const SCAN_SECONDS = 10

const CONTROL = String.raw`[ -e "$dir/PG_VERSION" ] && ! is_marked || exit 0
for program in pg_controldata pg_waldump; do
  $program --version | grep -qE "\) $(cat "$dir/PG_VERSION")([^0-9]|$)" || fail "No $program of its version was found. Set --bin-dir."
done
control=$(pg_controldata "$dir") || exit; echo "$control"
case $control in *WARNING*) fail 'Its control file is damaged.' ;; esac
t=$(echo "$control" | sed -n "s/.*'s [Tt]ime[Ll]ine[ID]*: *//p" | sort -n | tail -n 1); echo "timeline=$t"
[ "$t" = 1 ] || cut -f1,2 "$dir/pg_wal/$(printf %08X "$t").history" || fail "The history of its timeline $t is missing."
[ ! -e "$dir/backup_label" ] || echo label=yes
redo=$(echo "$control" | sed -n 's/.*REDO WAL file: *.\{8\}//p'); ls "$dir/pg_wal/" | grep -q "$redo$" || echo lacks=yes`

/** Null if the directory is empty or incomplete. */
export async function readDisk(context: Shell, target: Target, leader: History): Promise<Disk | null> {
  const output = await readHost(context, target, `${proven(target)}\n${CONTROL}`)
  const { timeline, label, lacks } = fieldsOf(output)
  if (timeline === undefined) return null
  const field = (name: string): string => new RegExp(`^${name}: *(.*)$`, 'm').exec(output)?.[1] ?? ''
  const own = { timeline: Number(timeline), switches: parseSwitches(output) }
  const wasPrimary = !label && !/^(in archive|shut down in) recovery/.test(field('Database cluster state'))
  const [checkpoint, replayed] = [
    parseLsn(field('Latest checkpoint location')),
    parseLsn(field('Minimum recovery ending location')),
  ]
  return {
    ...own,
    wasPrimary,
    lacksWal: !label && lacks !== undefined,
    segmentBytes: Number(field('Bytes per WAL segment')),
    checkpoint: String(checkpoint),
    redo: String(parseLsn(field("Latest checkpoint's REDO location"))),
    end: String(replayed > checkpoint ? replayed : checkpoint + 1n),
    logsHints: field('wal_log_hints setting') === 'on' || Number(field('Data page checksum version')) > 0,
    fork: forkOf(own, leader, wasPrimary),
  }
}

/**
 * `segments TIMELINE FIRST` lists the files in "$wal" that hold what their names say, unlike recycled ones. `records
 * OPTION…` prints the records after the fork, and `gap` if some cannot be read. Unless it is given files, pg_waldump
 * takes the segment size from any one, and fails on one that is preallocated.
 */
export function walFunctions(
  { switches, timeline, segmentBytes }: History & Pick<Disk, 'segmentBytes'>,
  fork: Fork,
): string {
  const later = switches.flatMap((each, i) =>
    each.timeline < fork.timeline ? [] : { timeline: switches[i + 1]?.timeline ?? timeline, at: each.at },
  )
  const dumps = [fork, ...later]
    .filter(({ at }, i) => at !== later[i]?.at)
    .map((each) => `dump ${each.timeline} ${segmentOf(each.at, segmentBytes)} ${formatLsn(each.at)} "$@"`)
  return `address() { h=\${1#????????}; echo $((0x\${h%????????} << 32 | 0x\${h#????????} * ${segmentBytes})); }
start_of() { a=$(address "$1"); printf '%X/%X' $((a >> 32)) $((a & 0xFFFFFFFF)); }
segments() {
  ls "$wal/" | grep -E "^$1[0-9A-F]{16}$" | awk -v first="x$2" '"x" substr($0, 9) >= first' | while read -r f; do
    [ $(($(od -An -tu8 -j8 -N8 "$wal/$f") + 0)) != "$(address "$f")" ] || echo "$f" || break
  done
}
dump() {
  t=$(printf %08X "$1"); from=$3; all=$(segments "$t" "$2"); first=$(echo "$all" | head -n 1); last=$(echo "$all" | tail -n 1)
  [ "$first" = "$t$2" ] || { echo gap; [ -n "$first" ] || return 0; from=$(start_of "$first"); }
  [ $((($(address "$last") - $(address "$first")) / ${segmentBytes} + 1)) -eq "$(echo "$all" | wc -l)" ] || echo gap
  shift 3; timeout "$seconds" pg_waldump -p "$wal" -s "$from" "$@" "$first" "$last" || [ $? != 124 ] || printf '\\ngap\\n'
} 2>/dev/null
records() { ${dumps.join('; ')}; }
commits() { records -r Transaction | sed -n '/^gap/p; /desc: COMMIT/p'; }`
}

const SUMMARIZE = String.raw`awk '/^gap/ { print "gap=yes"; next }
  { last = substr($0, 1, 200); if (++n <= ${LISTED_WRITES_MAX}) print last }
  END { if (n > ${LISTED_WRITES_MAX}) print last; print "count=" n + 0 }'`

function parseCommits(output: string, path: string): FoundWrites {
  const { count, gap } = fieldsOf(output)
  const commits = [
    ...output.matchAll(/tx: +(\d+), lsn: ([\dA-F/]+),.*desc: COMMIT\w* (?:(\d+): )?([\d-]{10}) ([\d:.]{12})/g),
  ]
  const [fromMs, toMs] = [commits[0], commits.at(-1)].map((each) => Date.parse(`${each?.[4]}T${each?.[5]}Z`))
  if (count === '0' && !gap) return NONE
  return {
    state: 'on-disk',
    count: gap || count === undefined ? null : Number(count),
    unit: 'transactions',
    path,
    ...(fromMs && toMs ? { fromMs, toMs } : {}),
    listed: commits.slice(0, LISTED_WRITES_MAX).map(([, xid, at, prepared]) => `xid ${prepared ?? xid} at ${at}`),
  }
}

const NONE: FoundWrites = { state: 'none', count: 0, unit: 'transactions' }

export async function examine(context: Shell, target: Target, leader: History): Promise<Examined | null> {
  const disk = await readDisk(context, target, leader)
  if (!disk?.fork) return disk && { ...disk, hasDiverged: false, rewindFrom: null, lost: NONE }
  const { fork } = disk
  const lastCommon = `first=$(segments ${hex(fork.timeline)} 0 | head -n 1)
[ -z "$first" ] || timeout $seconds pg_waldump -p "$wal" -e ${formatLsn(fork.at)} -r XLOG "$first" ${hex(fork.timeline)}${segmentOf(BigInt(fork.at) > 0n ? BigInt(fork.at) - 1n : 0n, disk.segmentBytes)} |
  sed -n 's/.*CHECKPOINT_[A-Z]* redo \\([0-9A-F/]*\\);.*/redo=\\1/p' | tail -n 1`
  const output = await readHost(
    context,
    target,
    `wal=$dir/pg_wal; seconds=${SCAN_SECONDS}\n${walFunctions(disk, fork)}
echo "records=$(records -n 1 | grep -c ^rmgr)"; commits | ${SUMMARIZE}
echo "oldest=$(segments '.{8}' 0 | head -n 1 | cut -c9-)"
${BigInt(disk.checkpoint) < BigInt(fork.at) ? `echo redo=${formatLsn(disk.redo)}` : lastCommon}`,
  )
  const { records, redo, oldest } = fieldsOf(output)
  const hasDiverged =
    fork.isTwin || records !== '0' || disk.timeline !== fork.timeline || BigInt(disk.end) > BigInt(fork.at)
  const hasCommon = redo && oldest && oldest <= segmentOf(parseLsn(redo), disk.segmentBytes)
  const path = `${target.directory}/pg_wal`
  return {
    ...disk,
    hasDiverged,
    rewindFrom: hasCommon ? String(parseLsn(redo)) : null,
    lost: hasDiverged ? parseCommits(fork.isTwin ? '' : output, path) : NONE,
  }
}

/**
 * For a member that has not diverged, it looks for a saved copy, and for the label that a rewind or a copy leaves.
 * `forkedAt` is where its successor's timeline began. The leader may have begun further ones since.
 */
export async function findLostWal(
  context: Shell,
  target: Target,
  leader: History,
  forkedAt: string | undefined,
): Promise<FoundWrites> {
  const examined = await examine(context, target, leader)
  const known = leader.switches.find(({ at }) => formatLsn(at) === forkedAt)
  const fork = known ?? leader.switches.at(-1)
  if (examined?.hasDiverged || fork === undefined) return examined?.lost ?? NONE
  const output = await readHost(
    context,
    target,
    `copy=$(grep -lxF '${fork.timeline} ${formatLsn(fork.at)}' "$home"/*/lost-writes/fork | head -n 1)
[ -z "$copy" ] || { echo "copy=\${copy%/*}"; ${SUMMARIZE} <"\${copy%/*}/commits.txt"; }
[ "$(setting archive_mode)" = off ] || ! { setting archive_command; setting archive_library | sed 's/^./%p/'; } | grep -q %p || echo archives=yes
cat "$dir/backup_label" || cat "$dir/backup_label.old" || :`,
  )
  const { copy, archives } = fieldsOf(output)
  const saved = copy === undefined ? null : parseCommits(output, copy)
  if (saved) return saved.state === 'none' ? saved : { ...saved, state: 'saved' }
  const labelled = parseInt(/^START WAL LOCATION.*file (\w{8})/m.exec(output)?.[1] ?? '0', 16)
  // A rewind's label names the timeline that the member has left, and a copy's the one that it has joined.
  const isOlder = output.includes('METHOD: pg_rewind') ? labelled < (known?.timeline ?? 0) : labelled <= fork.timeline
  if (examined !== null && isOlder) return NONE
  const erased = { ...NONE, count: null }
  return archives && examined
    ? { ...erased, state: 'archived', path: hex(fork.timeline) + segmentOf(fork.at, examined.segmentBytes) }
    : { ...erased, state: 'gone' }
}

const LOGS = `logs=$(setting log_directory || :); case $logs in /*) ;; *) logs=$dir/\${logs:-log} ;; esac
ls -t "$logs" 2>/dev/null | head -n 4`
const LOG_BYTES_MAX = 16 * 1_024 ** 2
const SAVE_LOGS = `${LOGS} | while read -r f; do
  mkdir -p "$saved/logs"; room=$(spare "$saved")
  tail -c $((room < 0 ? 0 : room < ${LOG_BYTES_MAX} ? room : ${LOG_BYTES_MAX})) "$logs/$f" >"$saved/logs/$f" || :
done`

/** Defines `to_save`. It lists from the last common checkpoint on, which a rewind needs, and a shutdown may recycle. */
function filesToSave(examined: Examined, fork: Fork): string {
  const from = (examined.hasDiverged || examined.wasPrimary ? examined.rewindFrom : null) ?? fork.at
  return `wal=$dir/pg_wal; seconds=0\n${walFunctions(examined, fork)}
to_save() { segments '.{8}' ${segmentOf(from, examined.segmentBytes)}; ls "$wal/" | grep -E 'history$|partial$'; }`
}

export const measureWal = (context: Shell, target: Target, examined: Examined | null): Promise<SaveSize> =>
  measureSave(
    context,
    target,
    `${examined?.fork ? `${filesToSave(examined, examined.fork)}\nto_save | (cd "$wal" && xargs -r stat -c %s)` : ''}
${LOGS} | while read -r f; do stat -Lc %s "$logs/$f"; done | awk '{ print $1 < ${LOG_BYTES_MAX} ? $1 : ${LOG_BYTES_MAX} }'`,
  )

export interface WalToSave {
  readonly examined: Examined | null
  readonly history: History
  readonly saveSize: SaveSize
  readonly own?: OwnFiles
}

/** `keepsOwn`: it also keeps the member's own files, for after a rewind or a copy. */
export function saveWalStep<Control>(
  target: Target,
  { examined, history: leader, saveSize, own }: WalToSave,
  keepsOwn = false,
): Step<Control> {
  const fork = examined?.fork
  const script = fork
    ? `! is_marked || fail "Another repair has changed $dir."
${filesToSave(examined, fork)}
mkdir -p "$saved/pg_wal"; keep "$dir/global/pg_control" "$saved/pg_control"
for f in $(to_save); do cmp -s "$wal/$f" "$saved/pg_wal/$f" || keep "$wal/$f" "$saved/pg_wal/$f"; done
wal=$saved/pg_wal; commits >"$saved/commits.txt"; ${SUMMARIZE} <"$saved/commits.txt"
${examined.hasDiverged || examined.wasPrimary ? `echo '${fork.timeline} ${formatLsn(fork.at)}' >"$saved/fork"` : ''}`
    : ''
  const step = saveStep<Control>(target, {
    script: [script, SAVE_LOGS, keepsOwn ? KEEP_OWN : ''].join('\n').trim(),
    size: saveSize,
    found: (_context, output) =>
      fork && (examined.hasDiverged || fieldsOf(output)['count'] !== '0')
        ? parseCommits(fork.isTwin ? '' : output, '')
        : NONE,
  })
  const { name } = target.member
  const shapeOf = (disk: Disk | null): string => [disk?.timeline, disk?.fork?.timeline, disk?.fork?.at].join()
  return {
    ...step,
    effects: [...(step.effects ?? []), ...(keepsOwn && own ? [takesSpace(target, own.bytes, own.home)] : [])],
    async send(context) {
      const disk = await readDisk(context, target, leader)
      // The control file of a running standby may name the leader's timeline only once it has stopped.
      const follows = disk?.fork === null && examined?.hasDiverged === false
      if (follows || shapeOf(disk) === shapeOf(examined)) return step.send?.(context)
      const message = t`The timeline of ${name} has changed since the plan was made.`
      throw new OperationError({ message, advice: PLAN_AGAIN }, { hadNoEffect: true })
    },
  }
}

/** A shutdown's checkpoint recycles WAL, so that of a running primary is saved before it too. */
export function aroundStop<Control>(stop: Step<Control>, save: Step<Control>, isRunning: boolean): Step<Control>[] {
  if (!isRunning) return [stop, save]
  const early: Step<Control> = {
    ...save,
    id: 'save-before-stop',
    send: async (context) => save.send?.({ ...context, report: () => undefined }),
  }
  // The second save adds only what was written since.
  return [early, stop, { ...save, effects: [] }]
}
