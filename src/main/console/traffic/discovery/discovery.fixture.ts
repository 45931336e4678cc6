/** A discovery domain on ports in memory. */
import { parseInstance, type InstanceDraft } from '#contract/discovery'
import type { RecordedEvent } from '#contract/history'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { fail, ok, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { DEFAULT_THRESHOLDS, INITIAL_DERIVATION_STATE } from '#core/observe'
import type { CallContext } from '#wire/handlers'
import { ClusterResolutions, type ClusterPorts } from '../../clusters/resolver/cluster-resolutions'
import { Collection } from '../../platform/resources'
import { Discovery, type DiscoveryPorts } from './discovery'
import type { Incumbent } from '../../clusters/resolver/incumbents'
import { probe } from './probe'
import { NOTHING_PUBLISHED } from './publishers'
import { serviceResource, type Service } from './resource'
import { resolvePast } from '../../clusters/resolver/past-answer'

export const CONTEXT = {} as CallContext

export function valueOf<Value>(result: Result<Value>): Value {
  if (!result.ok) throw new Error(result.error.message)
  return result.value
}

function inMemory<Content>(initial: Content) {
  let content = initial
  return {
    isNew: true,
    get: () => content,
    set: (next: Content) => ((content = next), ok(null)),
    onChange: () => () => undefined,
  }
}

/** What outlasts a console. */
export const newDisk = () => ({
  events: [] as RecordedEvent[],
  moments: [] as ClusterMoment[],
  storedServices: inMemory<Service[]>([]),
  storedIncumbents: inMemory<Incumbent[]>([]),
  down: new Set<string>(),
  storedPublishing: inMemory(NOTHING_PUBLISHED),
})

export async function startDiscovery(ports: Partial<DiscoveryPorts & ClusterPorts> = {}, disk = newDisk()) {
  const { events, moments } = disk
  const inputAt = (atMs: number) => {
    const moment = moments.findLast((each) => each.atMs <= atMs) ?? { clusterId: 'c1', expected: [], observations: [] }
    return { moment: { ...moment, atMs }, thresholds: DEFAULT_THRESHOLDS, prior: INITIAL_DERIVATION_STATE }
  }
  const nothing = (): undefined => undefined
  const services = new Collection(serviceResource, disk.storedServices)
  const resolutions = new ClusterResolutions({
    ...disk,
    nowMs: Date.now,
    viaOf: nothing,
    latestRun: () => null,
    sharedNameOf: () => null,
    isJoining: () => false,
    onUnsaved: nothing,
    inputOf: (id) => (id === 'c1' ? { ...inputAt(moments.at(-1)?.atMs ?? 0), isManaged: true } : null),
    past: (id, atMs) => (id === 'c1' ? ok(inputAt(atMs)) : fail('not-found', '')),
    resolvePast: (query) => Promise.resolve(resolvePast((_id, atMs) => ok(inputAt(atMs)), query)),
    ...ports,
  })
  const discovery = new Discovery({
    ...disk,
    resolutions,
    services,
    probe,
    isResident: true,
    flags: {},
    nowMs: Date.now,
    secrets: MEMORY_ONLY_SECRET_STORE,
    log: { info: nothing, warn: nothing, error: nothing },
    notices: { raise: nothing, withdraw: nothing },
    shared: { read: nothing, write: () => Promise.resolve(true), onKeys: nothing, role: () => null },
    isActive: () => true,
    downServices: () => [...disk.down],
    setServiceDown: (name, isDown) => void (isDown ? disk.down.add(name) : disk.down.delete(name)),
    clusters: () => [{ id: 'c1', name: 'Orders DB', paused: false }],
    record: (event) => void events.unshift({ ...event, id: events.length }),
    events: ({ nodeIds, toMs }) =>
      events.filter(
        ({ nodeId, atMs }) => (nodeIds.length === 0 || nodeIds.includes(nodeId ?? '')) && atMs <= (toMs ?? Infinity),
      ),
    ...ports,
  })
  await discovery.start()
  return {
    discovery,
    services,
    disk,
    register: async (draft: InstanceDraft) =>
      discovery.handlers['services.register'](valueOf(parseInstance(draft)), CONTEXT),
    observe: (moment: ClusterMoment): void => {
      moments.push(moment)
      resolutions.observe({ moment, changed: true, derivation: { state: 'quorate' } })
    },
  }
}
