/** The spec of a cluster. */
import * as v from 'valibot'
import { loginSchema, TOKEN_USER, type Target } from '#contract/engines'
import { clusterName } from '#contract/fields'
import { RULE_SET_NAMES } from '#contract/health'
import { saying } from '#contract/issues'
import { marked } from '#contract/marks'
import { managerSettingSchema, MODES, serviceSchema, type NewLogin } from '#contract/operation-settings'
import { domainName } from '#contract/placement'
import { LABEL_SELECTOR, PROMETHEUS_URL, prometheusSourceSchema, TENANT } from '#contract/prometheus'
import { bySurface, nameKey, t, type Text } from '#core/base'
import { isEngineRule } from '#core/observe'
import { engineOf } from '../engines/driver-table'
import { CLUSTERS_MAX } from '../engines/limits'
import { clusterAddress } from './address'
import {
  addressIn,
  certificateText,
  inRequests,
  connectionKeys,
  connectionMistakes,
  pemFile,
  targetOf,
} from './connection'
import {
  checkKeys,
  clusterReference,
  filePath,
  optional,
  required,
  secretIn,
  secretKeys,
  secretOf,
  type KeyMistake,
  type Secret,
  type Source,
} from '#main/config/fields'
import { isMapping } from '#main/config/keys'
import { rulesSection } from '../alerting/health/rule-resource'

const SECRET_CHARACTERS_MAX = 64 * 1024

type Entries = Readonly<Record<string, unknown>>

const loginOf = (user: string, secret: Secret | undefined): NewLogin => ({
  user,
  password: secret?.value ?? '',
  ...(secret?.file !== undefined && { passwordFile: secret.file }),
})

/** A longer one could not be read back from where it is stored. */
const whyTooLong = (secret: string): Text | null =>
  secret.length > SECRET_CHARACTERS_MAX ? t`The value is too long.` : null

const login = (source: Source) =>
  v.pipe(
    v.strictObject({
      user: required(loginSchema.entries.user, 'The user.'),
      ...secretKeys(source, 'password', 'its password', whyTooLong),
    }),
    v.transform((keys) => loginOf(keys.user, secretIn(keys, 'password'))),
  )

function* loginMistakes(entries: Entries): Iterable<KeyMistake> {
  const token = ['token', 'tokenFile', 'tokenEnv'].some((key) => key in entries)
  const login = ['user', 'password', 'passwordFile', 'passwordEnv'].find((key) => key in entries)
  if (token && login) yield [login, t`Specify a token, or a user with a password.`]
  else if (!token && !('user' in entries))
    yield [login ?? [], bySurface('Specify user, or tokenFile or tokenEnv.', t`Specify a user or a token.`)]
}

const loginOrToken = (source: Source) =>
  v.pipe(
    v.strictObject({
      user: optional(loginSchema.entries.user, 'The user.'),
      ...secretKeys(source, 'password', 'its password', whyTooLong),
      ...secretKeys(source, 'token', 'a token instead, for an engine that takes one', whyTooLong),
    }),
    checkKeys(loginMistakes),
    v.transform((keys) => loginOf(keys.user ?? TOKEN_USER, secretIn(keys, 'password') ?? secretIn(keys, 'token'))),
  )

function service(source: Source) {
  const { host, stop, start, unit, container, logFiles, configFile, dataDir, pgdata, binDir, runAs } =
    serviceSchema.entries
  return v.pipe(
    v.strictObject({
      host: required(host, 'The SSH host that runs the member. Quorate reads its metrics and logs.'),
      sshConfig: optional(filePath(source), "An SSH configuration other than the user's own."),
      stop: optional(stop.wrapped, 'The shell command that stops the member.'),
      start: optional(start.wrapped, 'The shell command that starts it.'),
      unit: optional(unit.wrapped, 'Its systemd unit.'),
      container: optional(container.wrapped, 'Its container.'),
      logFiles: optional(logFiles.wrapped, 'Its log files on the host.'),
      configFile: optional(configFile.wrapped, 'Its configuration file on the host.'),
      dataDir: optional(dataDir.wrapped, 'Its data directory on the host.'),
      pgdata: optional(pgdata.wrapped, 'Another name for dataDir.'),
      binDir: optional(binDir.wrapped, "The directory of the database's programs on the host."),
      runAs: optional(runAs.wrapped, 'The system user that owns the data.'),
    }),
    v.check(
      (keys) => (keys.stop === undefined) === (keys.start === undefined),
      saying(t`Specify the stop and start commands together.`),
    ),
  )
}

const member = (source: Source) =>
  v.strictObject({
    host: optional(domainName, 'The machine or node that it runs on. Default: the host of its address.'),
    rack: optional(domainName, 'Its rack.'),
    zone: optional(domainName, 'Its zone.'),
    region: optional(domainName, 'Its region.'),
    service: optional(marked(service(source), 'local'), 'Access to its host, for metrics, logs and restarts.'),
  })

const prometheus = (source: Source) =>
  v.pipe(
    v.strictObject({
      url: required(
        v.pipe(
          marked(v.string(), 'audited', 'address'),
          v.check(
            (url) => PROMETHEUS_URL.test(url) && URL.canParse(url),
            'Specify an http or https URL without user, password or query.',
          ),
        ),
        'The address of the server.',
      ),
      selector: optional(
        v.pipe(
          marked(v.string(), 'text'),
          v.maxLength(1_000),
          v.check((text) => LABEL_SELECTOR.test(text), 'Specify label matchers, such as job="orders".'),
        ),
        'Label matchers that tell this cluster from others.',
      ),
      tenant: optional(
        v.pipe(marked(v.string(), 'text'), v.regex(TENANT, 'Specify the id of a tenant, or several joined by |.')),
        'The tenant in Mimir or Cortex, sent as X-Scope-OrgID.',
      ),
      throughHost: optional(marked(v.boolean(), 'address'), "Connects through the cluster's SSH host."),
      user: optional(
        v.pipe(
          marked(v.string(), 'address'),
          v.check((user) => v.is(prometheusSourceSchema.entries.user, user), 'Specify a user without a colon.'),
        ),
        'The user for basic authentication.',
      ),
      ...secretKeys(source, 'secret', 'the password of that user, or else a bearer token', whyTooLong),
      caFile: optional(marked(pemFile(source), 'address'), "The server's certificate authority (PEM)."),
      ca: optional(
        v.pipe(
          marked(certificateText('ca'), 'address'),
          v.check((text) => v.is(prometheusSourceSchema.entries.ca, text), 'It is too long. Use caFile.'),
        ),
        'The certificate authority as PEM text.',
      ),
    }),
    v.transform(({ url, selector = '', throughHost = false, user = '', tenant, caFile, ...keys }) => ({
      source: {
        url,
        selector,
        isThroughHost: throughHost,
        user,
        ca: caFile?.path ?? keys.ca ?? '',
        ...(tenant && { tenant }),
      },
      secret: secretOf(keys, 'secret') ?? '',
      secretFile: secretIn(keys, 'secret')?.file,
    })),
  )

function* clusterMistakes(entries: Entries): Iterable<KeyMistake> {
  yield* connectionMistakes(entries)
  const { approval, critical, canary, rules } = entries
  if (approval === true && critical !== true) yield ['approval', t`This key requires critical: true.`]
  const engine = addressIn(entries)?.engine
  if (engine === undefined) return
  if (canary && engine.canaryTarget === undefined)
    yield ['canary', t`Canary writes are not supported for ${engine.name}.`]
  if ('prometheus' in entries && !engine.exported)
    yield ['prometheus', t`${engine.name} exports no metrics that Quorate supports.`]
  const known = [...engine.rules, ...((engine.fork && engineOf({ engine: engine.fork })?.rules) || [])]
  for (const code of Object.keys(isMapping(rules) ? rules : {}))
    if (isEngineRule(code) && !known.some((rule) => rule.code === code))
      yield [['rules', code], t`${engine.name} has no such rule.`]
}

const address = required(clusterAddress, 'As for `quorate cluster attach`, without a password. List all members.')

const formerNameKey = {
  formerName: optional(clusterName, 'Its previous name, to keep its history when name and address change together.'),
}

export const clusterSchema = (source: Source) =>
  v.pipe(
    v.strictObject({
      name: required(
        v.pipe(
          clusterName,
          v.check((name) => !/\p{Cc}/u.test(name), 'A name has no control characters.'),
        ),
        source.isRequest ? 'Its name.' : 'Its name. Under a new name, the same address keeps its history.',
      ),
      ...(source.isRequest ? ({} as typeof formerNameKey) : formerNameKey),
      // A request may concern a managed cluster, which has none.
      address: source.isRequest ? v.exactOptional(address) : address,
      ...inRequests(source, {
        sameCluster: optional(
          marked(v.boolean(), 'audited'),
          'Confirms that a new address or tunnel leads to the same cluster, where Quorate cannot tell. It is not stored.',
        ),
      }),
      ...connectionKeys(source),
      group: optional(clusterName, 'The group under which it is listed.'),
      critical: optional(marked(v.boolean(), 'audited'), 'Dangerous operations require typing its name.'),
      approval: optional(
        marked(v.boolean(), 'audited'),
        "An operation requires approval by somebody other than the plan's author.",
      ),
      mode: optional(marked(v.picklist(MODES), 'audited'), 'Whether operations may change it. Default: read-only.'),
      manager: optional(
        managerSettingSchema,
        'The program that decides its roles: a name, none or auto. Default: auto.',
      ),
      operator: optional(loginOrToken(source), 'The login for changes. Default: the one that polls.'),
      replication: optional(login(source), 'The login that a demoted primary replicates as.'),
      members: optional(v.record(v.string(), member(source)), 'Settings of members, by name or id.'),
      dependsOn: optional(clusterReference(source), 'The cluster that holds its leader lock.'),
      canary: optional(
        v.union([marked(v.boolean(), 'audited'), loginOrToken(source)]),
        'Enables the periodic test write: with this login or token, or with none if true.',
      ),
      capture: optional(
        marked(v.boolean(), 'audited'),
        'Saves logs, sessions and host state with its incidents. Default: true.',
      ),
      prometheus: optional(prometheus(source), 'A Prometheus server that fills gaps in the charts.'),
      ruleSet: optional(
        marked(v.picklist(RULE_SET_NAMES), 'audited'),
        'Preset limits for the distance between its members.',
      ),
      rules: optional(rulesSection, 'Changes to the alert rules for this cluster, by code.'),
    }),
    checkKeys(clusterMistakes),
    v.transform((keys) => ({
      name: keys.name,
      ...(keys.formerName !== undefined && { formerName: keys.formerName }),
      target: keys.address ? targetOf(keys.address, keys, source) : null,
      sameCluster: keys.sameCluster ?? false,
      passwordFiles: {
        password: (keys.passwordFile ?? keys.tokenFile)?.file,
        secondPassword: keys.secondPasswordFile?.file,
        dbPassword: keys.dbPasswordFile?.file,
      },
      /** The content of the certificate files, so that a reload notices their renewal. */
      certificates: [keys.caFile, keys.certFile, keys.keyFile].map((file) => file?.text),
      allowCommands: keys.allowCommands ?? false,
      group: keys.group ?? null,
      critical: keys.critical ?? false,
      approval: keys.approval ?? false,
      mode: keys.mode ?? 'read-only',
      manager: keys.manager ?? 'auto',
      operator: keys.operator ?? null,
      replication: keys.replication ?? null,
      members: Object.entries(keys.members ?? {}),
      dependsOn: keys.dependsOn ?? null,
      canary: keys.canary ? { login: keys.canary === true ? null : keys.canary } : null,
      capture: keys.capture ?? true,
      prometheus: keys.prometheus ?? null,
      ruleSet: keys.ruleSet ?? null,
      rules: keys.rules ?? {},
    })),
  )
export type ClusterSpec = v.InferOutput<ReturnType<typeof clusterSchema>>
export type DeclaredCluster = ClusterSpec & { readonly target: Target }

/** Reports each cluster that is part of a cycle. */
function* circularDependencies(clusters: Entries): Iterable<KeyMistake> {
  const links = Object.values(clusters).map((each) =>
    isMapping(each) && typeof each['dependsOn'] === 'string'
      ? ([nameKey(String(each['name'])), nameKey(each['dependsOn'])] as const)
      : null,
  )
  const next = new Map(links.filter((link) => link !== null))
  for (const [index, link] of links.entries()) {
    if (link === null) continue
    const chain = new Set([link[1]])
    for (const name of chain) chain.add(next.get(name) ?? name)
    if (chain.has(link[0]))
      yield [[index, 'dependsOn'], t`A cluster cannot depend on itself, directly or through others.`]
  }
}

export const clustersSchema = (source: Source) =>
  v.pipe(v.array(clusterSchema(source)), v.maxLength(CLUSTERS_MAX), checkKeys(circularDependencies))
