/** `quorate k8s guard-manifest`: prints what to apply for the drain guard. */
import { Command, InvalidArgumentError, Option } from 'commander'
import { stringify } from 'yaml'
import type { DrainGuardSetup, GuardedContext } from '#contract/drain-guard'
import { fail, ok, PORT_MAX, splitHostPort, type Result } from '#core/base'
import { parsePublicUrl } from '../../config/server'
import { verbatim } from '../../terminal/screen'
import { readTextFile } from '../../text-file'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import { must, printed } from '../outcome'
import { rbacObjects, webhookObject, type Account, type Service, type Webhook } from './manifest'

const PEM_BYTES_MAX = 256 * 1024
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g
const LABEL = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/

export interface ManifestFlags {
  readonly only?: 'rbac' | 'webhook'
  readonly namespace?: readonly string[]
  readonly serviceAccount?: Account
  readonly url?: string
  readonly service?: Service
  readonly caFile?: string
  readonly failurePolicy: Webhook['failurePolicy']
}

function addNamespace(name: string, earlier: readonly string[] = []): string[] {
  if (!LABEL.test(name))
    throw new InvalidArgumentError('A namespace must consist of up to 63 lower-case letters, digits and -.')
  return [...earlier, name]
}

function parseAccount(text: string): Account {
  const [namespace = '', name = '', ...more] = text.split('/')
  if (more.length > 0 || ![namespace, ...name.split('.')].every((each) => LABEL.test(each)))
    throw new InvalidArgumentError('Specify NAMESPACE/NAME, such as monitoring/quorate.')
  return { namespace, name }
}

function parseService(text: string): Service {
  const { host: name, port } = splitHostPort(text, 443)
  if (port < 1 || port > PORT_MAX) throw new InvalidArgumentError('A port must be from 1 to 65535.')
  return { ...parseAccount(name), port }
}

function parseUrl(text: string): string {
  const url = parsePublicUrl(text)
  if (url instanceof Error) throw new InvalidArgumentError(url.message)
  return url
}

function chooseContext(contexts: readonly GuardedContext[], given: string | undefined): Result<GuardedContext> {
  const [found, another] = contexts.filter(({ context }) => given === undefined || context === given)
  if (found !== undefined && another === undefined) return ok(found)
  const hint =
    contexts.length > 0
      ? `Specify one of: ${contexts.map(({ context }) => context).join(', ')}.`
      : 'Attach a cluster with --via k8s://CONTEXT/NAMESPACE. To print the required permissions, run this command with --only rbac --namespace NAMESPACE'
  return found === undefined
    ? fail(
        'usage',
        `No cluster is attached through ${given === undefined ? 'Kubernetes' : `the context ${given}`}.`,
        hint,
      )
    : fail('usage', 'Clusters are attached through several contexts.', hint)
}

/** Takes only the certificates, so that a key in the same file is not published. */
async function readAuthority(file: string): Promise<Result<string>> {
  const text = await readTextFile(file, { bytesMax: PEM_BYTES_MAX })
  if (!text.ok) return text
  const certificates = text.value.match(CERTIFICATE)
  return certificates === null
    ? fail('usage', `${file} has no certificate in PEM format.`, "Specify the server's CA certificate file.")
    : ok(`${certificates.join('\n')}\n`)
}

/** Each segment of a Service's path must be a DNS name, so the key is spelled in hexadecimal. */
const servicePathOf = (path: string): string =>
  path.slice(1).replace(/[^/]+$/, (key) =>
    Buffer.from(key)
      .toString('hex')
      .replace(/.{200}(?=.)/g, '$&/'),
  )

async function webhookOf(guarded: GuardedContext, base: string | null, flags: ManifestFlags): Promise<Result<object>> {
  if (guarded.path === null || base === null)
    return fail(
      'usage',
      'The drain guard is off, or its server is not running.',
      'Add a drainGuard section to the configuration file of `quorate serve --config`, and run this command against that server. Or use --only rbac.',
    )
  const { service } = flags
  const { href: url, hostname } = new URL(guarded.path, base)
  if (!service && /\.svc\.?$|\.svc\.(.+\.)?local\.?$/.test(hostname))
    return fail(
      'usage',
      `The API server does not resolve ${hostname}, a cluster-internal name.`,
      'Specify --service NAMESPACE/NAME:PORT.',
    )
  if (!service && !base.startsWith('https:'))
    return fail(
      'usage',
      `Kubernetes calls webhooks only over HTTPS, not at ${base}.`,
      'Set server.tls, or specify --url.',
    )
  const authority = flags.caFile === undefined ? ok(null) : await readAuthority(flags.caFile)
  if (!authority.ok) return authority
  const target = service ? { service: { ...service, path: servicePathOf(guarded.path) } } : { url }
  return ok(webhookObject({ ...guarded, target, authority: authority.value, failurePolicy: flags.failurePolicy }))
}

export async function manifestOf(
  { contexts, serverUrl }: DrainGuardSetup,
  context: string | undefined,
  flags: ManifestFlags,
): Promise<Result<object[]>> {
  const { only, namespace: more = [] } = flags
  const chosen = chooseContext(contexts, context)
  // The rights are needed before the first cluster can be attached.
  if (!chosen.ok && (only !== 'rbac' || more.length === 0)) return chosen
  const namespaces = [...new Set([...(chosen.ok ? chosen.value.namespaces : []), ...more])].sort()
  const account = flags.serviceAccount ?? { namespace: 'default', name: 'quorate' }
  const rbac = only === 'webhook' ? [] : rbacObjects(account, namespaces)
  if (only === 'rbac' || !chosen.ok) return ok(rbac)
  const webhook = await webhookOf({ ...chosen.value, namespaces }, flags.url ?? serverUrl, flags)
  return webhook.ok ? ok([...rbac, webhook.value]) : webhook
}

/** Kubernetes reads YAML 1.1, in which a namespace called `no` needs quotes. */
export const formatManifest = (objects: readonly object[]): string =>
  objects
    .map((each) => stringify(each, { schema: 'yaml-1.1', aliasDuplicateObjects: false, lineWidth: 0 }))
    .join('---\n')

export const k8sCommand = (): Command =>
  new Command('k8s').description('set up the drain guard in Kubernetes').addCommand(
    defineCommand({
      name: 'guard-manifest',
      description: "print the drain guard's RBAC and webhook configuration",
      console: 'history',
      async run({ call, flags }: Context<ManifestFlags>, context?: string) {
        const items = must(await manifestOf(await call('drainGuard.setup', {}), context, flags))
        return printed(verbatim(formatManifest(items)), EXIT.ok, { items })
      },
    })
      .argument('[context]', 'the Kubernetes context to use, if clusters are attached through more than one')
      .addOption(new Option('--only <part>', 'print only this part of the manifest').choices(['rbac', 'webhook']))
      .option(
        '--namespace <name>',
        'also include this namespace, in addition to those with attached clusters; repeatable',
        addNamespace,
      )
      .option(
        '--service-account <namespace/name>',
        'the service account to grant the permissions to (default: default/quorate)',
        parseAccount,
      )
      .option('--url <url>', 'the URL at which the API server can reach Quorate (default: server.url)', parseUrl)
      .addOption(
        new Option(
          '--service <namespace/name:port>',
          "the server's Kubernetes Service, if the server runs in a pod (default port: 443)",
        )
          .argParser(parseService)
          .conflicts('url'),
      )
      .option('--ca-file <file>', 'CA certificate for verifying the server, unless it uses a public CA')
      .addOption(
        new Option(
          '--failure-policy <policy>',
          'whether evictions proceed or wait while the drain guard is unreachable',
        )
          .choices(['Ignore', 'Fail'])
          .default('Ignore'),
      )
      .addHelpText(
        'after',
        `
The webhook's address is a secret. Apply the manifest again when you attach a cluster in another namespace.

Examples:
  $ quorate k8s guard-manifest --only rbac --namespace shop | kubectl apply -f -
  $ quorate k8s guard-manifest --ca-file ca.pem | kubectl apply -f -`,
      ),
  )
