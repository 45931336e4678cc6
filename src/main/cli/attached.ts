/**
 * `quorate cluster attach ADDRESS`, `detach` and `forget`: clusters that others run, on the console that runs on the
 * data directory.
 */
import path from 'node:path'
import { THROUGH_HOST_TIMEOUT_MS } from '../../contract/attaching'
import type { ClusterInfo } from '../../contract/clusters'
import type { Target } from '../../contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '../../contract/fields'
import type { ConsoleClient } from '../../wire/client'
import { EXIT } from './exit-codes'
import { failed, printable, printed, type Outcome } from './outcome'
import { withConsole } from './sandbox'
import { sshOptions, type GivenSshOptions } from './ssh-options'
import type { AddressTarget } from './target'
import { throughHost } from './through-host'

const PATIENT = { timeoutMs: THROUGH_HOST_TIMEOUT_MS }

const told = (text: string, { id, name, engine }: ClusterInfo): Outcome =>
  printed(printable(text), EXIT.ok, { cluster: { id, name, engine } })

/** The console runs in another folder than this command. */
function withFullPaths({ tls, ...target }: Target): Target {
  const full = (file: string | null): string | null => file && path.resolve(file)
  return { ...target, tls: tls && { ...tls, ca: full(tls.ca), certificate: full(tls.certificate), key: full(tls.key) } }
}

async function asksForPassword(client: ConsoleClient, target: Target): Promise<boolean> {
  const probed = await client.call('engines.probe', { target }, PATIENT)
  return (
    probed.ok &&
    (probed.value.steps.some(({ step, ok }) => step === 'auth' && !ok) ||
      probed.value.observations.some(({ reachability }) => reachability === 'auth-failed'))
  )
}

/** A database login that fails does not prevent attaching, so it is reported as a warning. */
async function dbLoginWarning(client: ConsoleClient, target: Target): Promise<string> {
  const probed = target.dbAuth && (await client.call('engines.probe', { target }, PATIENT))
  const step = probed?.ok ? probed.value.steps.find((each) => each.step === 'auth' && !each.ok) : undefined
  return step === undefined ? '' : `\n${step.text} ${step.hint ?? ''}`
}

/** The command that would record a dependency which Quorate has found. */
export const suggestionText = (cluster: ClusterInfo, store: ClusterInfo): string =>
  `${cluster.name} keeps its lock in ${store.name}. To count that in its margin: quorate cluster depends ${JSON.stringify(cluster.name)} --on ${JSON.stringify(store.name)}`

/** The dependencies that the new cluster reveals, in either direction. */
async function suggestions(client: ConsoleClient, newId: string): Promise<string> {
  const listed = await client.call('clusters.list', {})
  const all = listed.ok ? listed.value.filter(({ isManaged }) => !isManaged) : []
  const lines = []
  for (const cluster of all) {
    const found = await client.call('dependencies.get', { clusterId: cluster.id })
    const store = all.find(({ id }) => found.ok && id === found.value.suggested)
    if (store !== undefined && [cluster.id, store.id].includes(newId)) lines.push(`\n${suggestionText(cluster, store)}`)
  }
  return lines.join('')
}

/**
 * Repeating `attach` gives a console the secrets that a restart has lost. Null if no cluster of that name lacks any.
 */
async function renewSecrets(client: ConsoleClient, name: string, target: Target): Promise<Outcome | null> {
  const listed = await client.call('clusters.list', {})
  const cluster = listed.ok ? listed.value.find((each) => each.name === name && each.kind === target.engine) : undefined
  const held = cluster && (await client.call('engines.target', { clusterId: cluster.id }))
  if (cluster === undefined || !held?.ok || held.value.secretsHeld !== 'missing') return null
  const endpoints = [...new Set([...target.endpoints, ...held.value.target.endpoints])]
  const renewed = await client.call(
    'engines.authenticate',
    { clusterId: cluster.id, target: { ...target, endpoints } },
    PATIENT,
  )
  return renewed.ok ? told(`${cluster.name} has its credentials again.`, cluster) : failed(renewed.error)
}

export function attachAddress(
  dataDirectory: string,
  { target: given, ifAsked }: AddressTarget,
  name: string | undefined,
  ssh: GivenSshOptions,
): Promise<Outcome> {
  const target = withFullPaths(given)
  const attach = (): Promise<Outcome> =>
    withConsole(
      dataDirectory,
      async (client) => {
        const auth = ifAsked !== undefined && (await asksForPassword(client, target)) ? ifAsked : target.auth
        const called =
          name ?? `${target.engine ?? ''} ${target.endpoints[0] ?? ''}`.slice(0, CLUSTER_NAME_CHARACTERS_MAX)
        const renewed = await renewSecrets(client, called, { ...target, auth })
        if (renewed !== null) return renewed
        const attached = await client.call('engines.attach', { name: called, target: { ...target, auth } }, PATIENT)
        if (!attached.ok) return failed(attached.error)
        const held = await client.call('engines.target', { clusterId: attached.value.id })
        const warning =
          held.ok && held.value.secretsHeld === 'memory'
            ? '\nThis console has no secret store. After a restart, repeat this command to give it the password again.'
            : ''
        return told(
          `${attached.value.name} is attached: ${attached.value.engine}.${warning}${await dbLoginWarning(client, target)}${await suggestions(client, attached.value.id)}`,
          attached.value,
        )
      },
      { onlyLooks: true },
    )
  // What these two options allow is written down by a first connection from here, and then holds for the console too.
  return target.via !== undefined && (ssh.acceptNew === true || ssh.allowCommands === true)
    ? throughHost(target.via, sshOptions(ssh), dataDirectory, attach)
    : attach()
}

export function onAttached(
  dataDirectory: string,
  name: string,
  work: (client: ConsoleClient, cluster: ClusterInfo) => Promise<Outcome>,
): Promise<Outcome> {
  return withConsole(
    dataDirectory,
    async (client) => {
      const listed = await client.call('clusters.list', {})
      if (!listed.ok) return failed(listed.error)
      const attached = listed.value.filter(({ isManaged }) => !isManaged)
      const found = attached.find((each) => each.id === name) ?? attached.find((each) => each.name === name)
      const hint =
        attached.length === 0
          ? 'No cluster is attached by its address.'
          : `These are attached: ${attached.map((each) => each.name).join(', ')}.`
      return found === undefined
        ? failed({ code: 'not-found', message: `No attached cluster is called ${name}.`, hint })
        : work(client, found)
    },
    { onlyLooks: true },
  )
}

export const forget = (dataDirectory: string, name: string, member: string): Promise<Outcome> =>
  onAttached(dataDirectory, name, async (client, cluster) => {
    const view = await client.call('clusters.view', { clusterId: cluster.id })
    if (!view.ok) return failed(view.error)
    const { expected } = view.value.moment
    const [found, another] = expected.filter((each) => [each.id, each.name, each.endpoint].includes(member))
    const hint = `Name one of ${expected.map((each) => `${each.name} (${each.endpoint})`).join(', ')}.`
    if (found === undefined)
      return failed({ code: 'not-found', message: `${cluster.name} has no member ${member}.`, hint })
    if (another !== undefined) return failed({ code: 'usage', message: `Several members are called ${member}.`, hint })
    const forgotten = await client.call('engines.forget', { clusterId: cluster.id, nodeId: found.id })
    return forgotten.ok
      ? told(`${found.name} is no longer on the list of ${cluster.name}.`, cluster)
      : failed(forgotten.error)
  })
