/**
 * Galera's `bootstrap`. The first node gets a saved primary component of which it is the only member. So its usual
 * start command forms the cluster, and no option remains that could form a second one.
 */
import { t } from '#core/base'
import { isDown } from '#core/observation'
import type { Target } from '#console/operations/repair/hook'
import { changeHost, readHost, survey } from '#console/operations/repair/host'
import { jobStep } from '#console/operations/repair/job'
import { foreignConfiguration } from '#console/operations/repair/start-role'
import { provenCondition, startStep, stopStep } from '#console/operations/repair/steps'
import { OperationError } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import { bootstrapOf, repairFor } from '../../mysql-family/operations/bootstrap'
import { whyStartsAlone } from '../../mysql-family/operations/bootstrap-option'
import type { SqlContext, SqlControl } from '../../mysql-family/operations/control'
import {
  argumentsOf,
  isSet,
  readInstallation,
  targetOf,
  type Installation,
} from '../../mysql-family/operations/installation'
import { MARIADB_REPAIR, primaryComponent, seedsOf, wasGalera } from './mariadb-repair'
import { observationOf, type Member } from '../../mysql-family/operations/state'

const POLL_INTERVAL_MS = 500
const POSITION = /^(?![0-]+:)[\da-f-]{36}:\d+$/

/** Galera zeroes the UUID while its data is not consistent, as during a state transfer. */
const recover = (installation: Installation): string => `unused
field() { sed -n "s/^$1: *//p" "$dir/grastate.dat"; }
position=$(field uuid || :):$(field seqno || :)
if [ -z "$(entries "$dir")" ]; then position=empty
elif [ -e "$dir/sst_in_progress" ]; then position=unknown
else case $position in
  00000000-0000-*) ;;
  *:-1 | *:)
    rm -f "$work/recovery.log"; position=unknown
    if "$server" ${argumentsOf(installation)} --user="$(id -un)" --wsrep-recover --skip-networking \\
      --socket=.quorate-socket --pid-file="$work/pid" --log-error="$work/recovery.log"
    then position=$(sed -n 's/.*WSREP: Recovered position: *\\([^, ]*\\).*/\\1/p' "$work/recovery.log" | tail -n 1); fi ;;
esac; fi
echo "$position" >"$work/position"`

const READ_POSITION = `unused
[ -z "$(find "$dir" -maxdepth 1 -name 'ib*' -newer "$work/position")" ] || fail 'It has run since its position was read.'
cat "$work/position"`

const saveState = (isFirst: boolean): string => String.raw`unused
put() { cat >"$dir/.quorate-state"; sync "$dir/.quorate-state"; mv "$dir/.quorate-state" "$dir/$1"; sync "$dir"; }
for file in grastate.dat gvwstate.dat; do [ ! -e "$dir/$file" ] || [ -e "$work/$file" ] || cp "$dir/$file" "$work"; done
rm -f "$dir/gvwstate.dat"
IFS=: read -r uuid seqno <"$work/position"
case $seqno in '' | -1) exit 0 ;; esac
printf '# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %s\nsafe_to_bootstrap: 0\n' "$uuid" "$seqno" | put grastate.dat
${
  isFirst
    ? String.raw`id=$(cat /proc/sys/kernel/random/uuid)
printf 'my_uuid: %s\n#vwbeg\nview_id: 3 %s 1\nbootstrap: 0\nmember: %s 0\n#vwend\n' "$id" "$id" "$id" | put gvwstate.dat`
    : ''
}`

/** The start command's return says nothing: a node accepts no connection until it has joined. */
function starting(target: Target, member: Member) {
  const [start, { name }] = [startStep<SqlControl>(target), member]
  let isSent = false
  return {
    command: start.command,
    async send(context: SqlContext): Promise<void> {
      isSent = true
      await start.send?.(context)
    },
    async isDone(context: SqlContext): Promise<boolean> {
      const extras = observationOf(await context.observe(), member)?.extras
      if (extras?.['wsrep_cluster_status'] === 'Primary' && extras['wsrep_ready'] === true) return true
      await sleep(POLL_INTERVAL_MS, context.signal)
      if (!isSent || (await readHost(context, target, 'users')).trim() !== '') return false
      throw new OperationError({
        message: t`${name} has exited.`,
        advice: t`Read the node’s log. The first node to start must have pc.recovery enabled, which is the default.`,
      })
    },
  }
}

export const BOOTSTRAP = bootstrapOf<Installation>({
  isGroup: wasGalera,
  inside: primaryComponent,
  wayBack: t`Copy the node’s data directory to preserve its unreplicated writes. Then remove its grastate.dat, so that it starts with a full state transfer.`,
  includes(position, other) {
    const [[uuid, seqno = ''], [otherUuid, otherSeqno = '']] = [position.split(':'), other.split(':')]
    return uuid === otherUuid && BigInt(seqno) >= BigInt(otherSeqno)
  },
  async inspect(context, cluster, member) {
    const repair = repairFor(cluster, member)
    const installation = await readInstallation(context, MARIADB_REPAIR, repair)
    if (!isSet(installation.options, 'wsrep_on')) throw foreignConfiguration(repair, 'wsrep_on=OFF')
    await survey(context, targetOf(MARIADB_REPAIR, repair, installation))
    return installation
  },
  participant(cluster, member, installation) {
    const [target, { id, name }] = [targetOf(MARIADB_REPAIR, repairFor(cluster, member), installation), member]
    const [lead, stop] = [starting(target, member), stopStep<SqlControl>(target)]
    return {
      seeds: seedsOf(installation.options)?.length ?? 0,
      conditions: [
        provenCondition(target),
        {
          code: 'nodes-join',
          text: t`No node will bootstrap a separate cluster`,
          check: () => whyStartsAlone(target, installation.options),
        },
        {
          code: 'nodes-seen',
          text: t`None of the unreachable nodes is still running`,
          timeoutMs: 20_000,
          async check(context) {
            const reachability = observationOf(await context.observe(), member)?.reachability
            if (reachability === 'ok' || isDown(reachability) || !(await survey(context, target)).isInUse) return null
            return {
              message: t`${name} is running but not responding, and may be in a primary component.`,
              advice: t`Restore the connection to the node, or stop it on its host.`,
            }
          },
        },
      ],
      steps: [stop],
      settle: jobStep(target, {
        id: `recover-${cluster.moment.expected.findIndex((each) => each.id === id) + 1}`,
        title: t`Recover the position of ${name}`,
        script: recover(installation),
      }),
      async position(context) {
        const position = (await readHost(context, target, READ_POSITION)).trim()
        return position === 'empty' ? '' : POSITION.test(position) ? position : null
      },
      standBack: (context) => changeHost(context, target, saveState(false)),
      lead: {
        ...lead,
        command: `${saveState(true)}\n${lead.command}`,
        async send(context) {
          await changeHost(context, target, saveState(true))
          await lead.send(context)
        },
      },
      join: starting(target, member),
    }
  },
})
