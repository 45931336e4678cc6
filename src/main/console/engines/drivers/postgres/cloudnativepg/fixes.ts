/** The operator writes every configuration file, and turns ALTER SYSTEM off. So a fix patches the `Cluster`. Pure. */
import { t, type Text } from '#core/base'
import { named, type Fix, type Member, type Sheet } from '#console/engines/readiness'
import { requiredCount } from '../operations/sync-names'
import { kubectl, patchCommand, type ClusterReference } from './address'
import type { ClusterResource } from './resources'

/** Its webhook rejects these among the parameters. */
const RESERVED = named(`archive_(mode|*command) cluster_name hot_standby jit_provider listen_addresses port primary_*
  log_(destination|directory|file*|rotation_*|truncate_*) logging_collector recovery_(target*|min_*|end_*) restore_command
  restart_after_crash shared_preload_libraries ssl ssl_*_file synchronized_standby_slots syslog_* temp_tablespaces`)

export function noteReference(sheet: Sheet, reference: ClusterReference): void {
  for (const [key, value] of Object.entries(reference)) sheet.facts.set(`operated.${key}`, value)
}

/** Undefined unless CloudNativePG runs the member. */
export function referenceOf({ sheet: { facts } }: Member): ClusterReference | undefined {
  const [context = '', namespace = '', cluster] = ['context', 'namespace', 'cluster'].map((key) =>
    facts.get(`operated.${key}`),
  )
  return cluster ? { context, namespace, cluster } : undefined
}

export function patchSetting(reference: ClusterReference, name: string, value: string, isStatic = false): Fix {
  if (RESERVED.test(name)) return t`CloudNativePG sets ${name} itself, from other fields of the Cluster.`
  const postgresql =
    name === 'synchronous_standby_names'
      ? { synchronous: value === '' ? null : { method: 'any', number: requiredCount(value) } }
      : { parameters: { [name]: value } }
  const patch = patchCommand(reference, { spec: { postgresql } })
  return isStatic ? [t`The operator will then restart every instance, which pauses writes.`, patch] : patch
}

/** The commands leave the password of the monitoring role in a file. `roles` is undefined if they are unknown. */
export function loginOffer(
  reference: ClusterReference,
  roles: ClusterResource['spec']['managed']['roles'] | undefined,
): { readonly reason: Text; readonly grant: string } {
  const [secret, file] = [`${reference.cluster}-quorate`, `${reference.cluster}-quorate.password`]
  const save = (command: string): string => `(umask 077; set -C; ${command} > ${file})`
  const existing = roles?.find(({ name }) => name === 'quorate')?.passwordSecret?.name
  if (existing)
    return {
      reason: t`Quorate has no database login. Enter the user quorate, with the password from its Secret.`,
      grant: save(kubectl(reference, 'get', `secret/${existing}`, '--template', '{{base64decode .data.password}}')),
    }
  const role = { name: 'quorate', login: true, inRoles: ['pg_monitor'], passwordSecret: { name: secret } }
  const contents = ['--from-literal', 'username=quorate', '--from-file', `password=${file}`]
  // A merge patch would replace the roles that the `Cluster` has.
  const patch =
    roles?.length === 0
      ? { spec: { managed: { roles: [role] } } }
      : [{ op: 'add', path: '/spec/managed/roles/-', value: role }]
  return {
    reason: t`Quorate has no database login. Create this role, and enter its user and password.`,
    grant: [
      save("openssl rand -hex 24 | tr -d '\\n'"),
      kubectl(reference, 'create', 'secret', 'generic', secret, '--type', 'kubernetes.io/basic-auth', ...contents),
      patchCommand(reference, patch),
    ].join('\n'),
  }
}
