/** Lists a daemon's Compose projects, and its containers without one. */
import type { ContainerGroup } from '#contract/containers'
import { containerAddressOf, ok, parseContainerAddress } from '#core/base'
import type { DockerClient } from './client'
import { identityOfSummary, summariesSchema } from './container'
import type { Attempt } from './machine'

const CONTAINERS_MAX = 2_000
const BY_NAME = new Intl.Collator('en', { numeric: true })

/** Projects come first. */
export async function listGroups(client: DockerClient): Attempt<ContainerGroup[]> {
  const listed = await client.get('/containers/json?all=1', summariesSchema)
  if (!listed.ok) return listed
  const groups = new Map<string, ContainerGroup>()
  for (const summary of listed.value.slice(0, CONTAINERS_MAX)) {
    const identity = identityOfSummary(summary)
    if (identity === null) continue
    const { project, name } = identity
    const address = containerAddressOf(project, project === '' ? name : '')
    const container = { name, image: summary.Image, isRunning: summary.State === 'running' }
    const containers = [...(groups.get(address)?.containers ?? []), container]
    containers.sort((one, other) => BY_NAME.compare(one.name, other.name))
    groups.set(address, { kind: project === '' ? 'container' : 'project', name: project || name, address, containers })
  }
  return ok([...groups.values()].sort((one, other) => BY_NAME.compare(one.address, other.address)))
}

/** Turns `container://NAME` into `compose://PROJECT/SERVICE` if that container has a project. */
export async function projectAddressOf(client: DockerClient, address: string): Promise<string> {
  const parsed = parseContainerAddress(address)
  if (parsed?.project !== '') return address
  const listed = await client.get('/containers/json?all=1', summariesSchema)
  const summary = listed.ok && listed.value.find(({ Names }) => Names.includes(`/${parsed.name}`))
  const identity = summary && identityOfSummary(summary)
  return identity && identity.project !== '' ? containerAddressOf(identity.project, identity.name) : address
}
