/** A new copy of the leader, for both engines. `copier/` has the ways to make it. */
import path from 'node:path'
import { joined, t, type Translations } from '#core/base'
import type { RepairStep } from '#console/operations/repair/hook'
import { readHost, type Survey } from '#console/operations/repair/host'
import { planCopy, setAsideStep } from '#console/operations/repair/replace-data'
import { HOST_TIMEOUT_MS, hostStep, type SaveSize } from '#console/operations/repair/steps'
import { groupsLedBy } from '#console/operations/restart/readiness'
import type { Condition } from '#console/operations/verb'
import type { SqlContext, SqlControl } from './control'
import { unconfinedCondition } from './copier/confinement'
import { FROM_BACKUP, type Copier, type CopyMethod, type Donor, type Rebuild } from './copier/copier'
import { keepOwnFiles, withOwnFiles } from './copier/own-files'
import type { OwnState } from './copier/own-state'
import { GIVE_WAY, PRIVATE_SERVER, reachesLeader, secretsOf } from './copier/shell'
import { argumentsOf, datadirOf, indexOf } from './installation'

const DIRECTORY_OPTIONS = [
  'innodb_data_home_dir',
  'innodb_log_group_home_dir',
  'innodb_undo_directory',
  'innodb_doublewrite_dir',
  'aria_log_dir_path',
]

/** An index in the data directory may be deleted before the logs are set aside. */
const LIST_LOGS = '[ ! -f "$index" ] || logs >"$home/logs"'
/** With its old binary logs, the copy would claim the lost transactions. */
const SET_LOGS_ASIDE = `unused; mark; ${LIST_LOGS}
[ -s "$home/logs" ] || exit 0
old=$(dirname "$(ls "$index" 2>/dev/null || tail -n 1 "$home/logs")")/.quorate-old-\${work##*/}
mkdir -p "$old"
while read -r log; do [ ! -e "$log" ] || mv "$log" "$old"; [ ! -e "\${log%.*}.state" ] || mv "\${log%.*}.state" "$old"; done <"$home/logs"
[ ! -f "$index" ] || mv "$index" "$old"
sync -f "$old"; rm "$home/logs"; echo "old=$old"`

export interface CopyFacts {
  readonly donor: Donor
  readonly own: OwnState
  readonly saved: SaveSize
}

export interface RebuildPart {
  /** The tool, the size and the free space. */
  readonly summary: Translations
  readonly loss?: Translations
  readonly warnings: readonly Translations[]
  readonly conditions: readonly Condition<SqlControl>[]
  /** For a member that may still run. */
  readonly beforeStop: readonly RepairStep<SqlControl>[]
  readonly steps: readonly RepairStep<SqlControl>[]
}

function releasing({ release }: CopyMethod, step: RepairStep<SqlControl>): RepairStep<SqlControl> {
  if (release === undefined || !step.effects?.some(({ kind }) => kind === 'copies-from')) return step
  return {
    ...step,
    async undo(context) {
      await release(context)
      await step.undo?.(context)
    },
  }
}

export function planRebuild(
  copier: Copier,
  rebuild: Rebuild,
  survey: Survey,
  { donor, own, saved }: CopyFacts,
): RebuildPart {
  const { target, installation, leader } = rebuild
  const { member, service } = target
  const { options } = installation
  const datadir = datadirOf(options)
  const method = copier.methodOf(rebuild, donor)
  const reaches = reachesLeader(rebuild)
  const work = (script: string) => ({
    script: `${reaches}\n${GIVE_WAY}\n${PRIVATE_SERVER}\nset -- ${argumentsOf(installation)}\n${script}`,
    secrets: async (context: SqlContext) =>
      `${secretsOf(context, rebuild)}\n${(await method.connect?.(context)) ?? ''}`,
    locksTables: true as const,
  })
  const { space, loss, ...planned } = planCopy<SqlControl>(target, survey, {
    ...work(withOwnFiles(method.script)),
    rehearsal: work(method.rehearsal),
    bytes: donor.bytes,
    saved,
    keeps: (link) => own.keptLinks.includes(link),
  })
  const rehearsal = planned.rehearsal.map((step) => releasing(method, step))
  const steps = planned.steps.map((step) => releasing(method, step))
  const isElsewhere = (folder: string): boolean => path.posix.resolve(datadir, folder) !== datadir
  const outside = options['innodb_data_file_path']?.value.includes('/')
    ? 'innodb_data_file_path'
    : DIRECTORY_OPTIONS.find((name) => isElsewhere(options[name]?.value ?? '.'))
  const hasLogsElsewhere = [indexOf(options), options['log_bin']?.value].some((file) =>
    isElsewhere(path.posix.dirname(file ?? '.')),
  )
  // A stream needs the member's port, and a former leader must not take writes meanwhile.
  const rehearsesStopped = method.connect !== undefined || groupsLedBy(target.cluster.moment, member.id).length > 0
  const setLogsAside = setAsideStep<SqlControl>(target, {
    id: 'set-logs-aside',
    title: t`Move ${member.name}’s old binary logs aside`,
    script: SET_LOGS_ASIDE,
  })
  return {
    summary: joined(method.summary, space),
    ...(loss && { loss }),
    warnings: [...method.warnings, ...own.warnings],
    conditions: [
      {
        code: 'copy-complete',
        text: t`All the data can be copied exactly`,
        timeoutMs: HOST_TIMEOUT_MS,
        check: (context) =>
          outside === undefined
            ? method.whyInexact(context)
            : { message: t`${member.name} stores data outside ${datadir}, as set by ${outside}.`, advice: FROM_BACKUP },
      },
      {
        code: 'leader-reachable',
        text: t`The login for changes can connect to ${leader.name} from ${service.host}`,
        command: reaches,
        timeoutMs: HOST_TIMEOUT_MS,
        check: (context) => readHost(context, target, `${secretsOf(context, rebuild)}\n${reaches}`).then(() => null),
      },
      unconfinedCondition(target),
    ],
    beforeStop: [...(method.prepare ? [method.prepare] : []), ...(rehearsesStopped ? [] : rehearsal)],
    steps: [
      hostStep(target, {
        id: 'keep-own-files',
        title: t`Preserve ${member.name}’s settings and certificates`,
        script: [...(hasLogsElsewhere ? [LIST_LOGS] : []), keepOwnFiles(options)].join('\n'),
      }),
      ...(rehearsesStopped ? rehearsal : []),
      ...steps.toSpliced(-1, 0, ...(hasLogsElsewhere ? [setLogsAside] : [])),
    ],
  }
}
