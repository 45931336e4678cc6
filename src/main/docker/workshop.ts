/**
 * A workshop is a temporary container with a member's image, volumes and networks, where scripts work on its files
 * whether or not it runs. It has its own processes, so a job there outlives the member and the console. It removes
 * itself once it is idle, and any console finds it by its name.
 */
import { createHash } from 'node:crypto'
import * as v from 'valibot'
import { fail, ok, t } from '#core/base'
import { filtersOf, type DockerClient } from './client'
import { containerSchema, lastingNamesOf, PROJECT_LABEL, summariesSchema, type Container } from './container'
import type { Attempt } from './machine'
import { TEMPORARY_LABEL } from './process'

const IDLE_SECONDS = 20
const REQUEST_TIMEOUT_MS = 60_000
const KIND = 'files'
const NAMELESS_NETWORKS = ['bridge', 'host', 'none']
const OPEN = '/dev/shm/open'
const USED = '/dev/shm/used'

export const CLOSED = 'quorate: the temporary container is not ready'
/** Precedes every script. It notes its use first and the keeper closes first, so one of the two sees the other. */
export const ENTER = `(umask 0; : >${USED}); [ -e ${OPEN} ] || { echo '${CLOSED}'; exit; }`

/** Runs as root. To the data's owner it then cannot pass for the server, whose stale PID file names process 1 too. */
const KEEPER = `trap exit TERM; chmod 1777 "$1"; idle=0
while :; do
  : >${OPEN}; sleep 1; idle=$((idle + 1)); set -- /proc/[0-9]*
  [ $# = 1 ] || idle=0
  [ $idle -lt ${IDLE_SECONDS} ] || rm ${OPEN}
  if [ -e ${USED} ]; then rm ${USED}; idle=0; fi
  [ $idle -lt ${IDLE_SECONDS} ] || exit
done`

const post = (client: DockerClient, path: string, body?: object): Attempt<unknown> =>
  client.send({ method: 'POST', path, timeoutMs: REQUEST_TIMEOUT_MS, ...(body && { body }) }, v.unknown())

export function repairVolumeOf({ project, name }: Container): { name: string; path: string } {
  const volume = ['quorate', project, name].filter(Boolean).join('_')
  return { name: volume, path: `/volumes/${volume}` }
}

/** It stays the same through a recreation, unless that changes the image, the mounts or the network. */
export function workshopOf(member: Container): string {
  const mounts = member.mounts.map(({ Source, Destination }) => `${Source}:${Destination}`).sort()
  const hash = createHash('sha256').update(JSON.stringify([member.imageId, member.networkMode, mounts]))
  return `${repairVolumeOf(member).name}_${hash.digest('hex').slice(0, 12)}`
}

/** It gets none of the member's names, ports or variables, apart from PATH. Another console may be opening it too. */
export async function openWorkshop(client: DockerClient, member: Container): Attempt<unknown> {
  const name = workshopOf(member)
  const volume = repairVolumeOf(member)
  const path = member.environment.get('PATH')
  // Docker removes a container's anonymous volumes with it, also inherited ones, unless they were mounted by name.
  const anonymous = member.mounts.filter(({ Name }) => /^[\da-f]{64}$/.test(Name))
  const created = await post(client, `/containers/create?name=${encodeURIComponent(name)}`, {
    Image: member.imageId,
    Entrypoint: ['sh', '-c', KEEPER, 'sh', volume.path],
    User: '0',
    WorkingDir: '/',
    StopSignal: 'SIGTERM',
    Env: path === undefined ? [] : [`PATH=${path}`],
    Healthcheck: { Test: ['NONE'] },
    Labels: { [PROJECT_LABEL]: '', [TEMPORARY_LABEL]: KIND },
    HostConfig: {
      ...member.surroundings,
      AutoRemove: true,
      Init: false,
      LogConfig: { Type: 'none' },
      NetworkMode: member.networkMode,
      VolumesFrom: [member.id],
      Binds: [
        `${volume.name}:${volume.path}`,
        ...anonymous.map(({ Name, Destination, RW }) => `${Name}:${Destination}:${RW ? 'rw' : 'ro'}`),
      ],
    },
  })
  if (created.ok && member.networks.length > 1)
    for (const network of member.networks.filter((each) => each.name !== member.networkMode))
      await post(client, `/networks/${encodeURIComponent(network.name)}/connect`, { Container: name })
  const started = await post(client, `/containers/${name}/start`)
  if (started.ok) return ok(null)
  if (started.error.message.includes('executable file not found'))
    return fail('commands-refused', t`${member.name}’s image has no shell.`)
  return created.ok ? started : created
}

/** Gives a stopped member's names to its open workshop, or takes them away. That breaks the workshop's connections. */
export async function lendNames(client: DockerClient, member: Container, areLent: boolean): Attempt<unknown> {
  const workshop = await client.get(`/containers/${workshopOf(member)}/json`, containerSchema)
  if (!workshop.ok) return workshop
  const body = { Container: workshop.value.id }
  const EndpointConfig = { Aliases: areLent ? lastingNamesOf(member) : [] }
  for (const { name } of member.networks.filter((each) => !NAMELESS_NETWORKS.includes(each.name))) {
    const joined = workshop.value.networks.find((each) => each.name === name)
    if (joined?.Aliases.includes(member.containerName) === areLent) continue
    const network = `/networks/${encodeURIComponent(name)}`
    await post(client, `${network}/disconnect`, body)
    const connected = await post(client, `${network}/connect`, { ...body, EndpointConfig })
    if (!connected.ok) return connected
  }
  return ok(null)
}

/** Docker may have given a stopped member's address to a workshop. That leaves the network while the member starts. */
export async function startAtItsAddress(client: DockerClient, member: Container, last = member): Attempt<unknown> {
  // This fails if there is no workshop.
  await lendNames(client, member, false)
  const path = `/containers/json?${filtersOf({ label: [`${TEMPORARY_LABEL}=${KIND}`] })}`
  const workshops = await client.get(path, summariesSchema)
  if (!workshops.ok) return workshops
  const taken = last.networks.flatMap(({ name, IPAddress, IPAMConfig }) =>
    workshops.value
      .filter((each) => each.Labels[TEMPORARY_LABEL] === KIND)
      .filter((each) => each.NetworkSettings?.Networks[name]?.IPAddress === (IPAMConfig?.IPv4Address || IPAddress))
      .map(({ Id }) => ({ network: `/networks/${encodeURIComponent(name)}`, body: { Container: Id } })),
  )
  for (const { network, body } of taken) await post(client, `${network}/disconnect`, body)
  const started = await post(client, `/containers/${member.id}/start`)
  for (const { network, body } of taken) await post(client, `${network}/connect`, body)
  return started
}
