/** Faults of whole hosts. Tapes name them too, so this file imports only types. */
import type { Bed } from './bed'
import type { Heal, Host } from './host'

const namesOf = (hosts: readonly Host[]): string[] => hosts.map(({ name }) => name)

/** Only the switch still reaches these hosts. */
export const cutOff = (bed: Bed, ...hosts: readonly Host[]): Promise<Heal> =>
  bed.drop(namesOf(hosts), namesOf(bed.hosts.filter((host) => !hosts.includes(host))))

/** Healing boots the hosts, with the services that ran. */
export async function powerOff(bed: Bed, ...hosts: readonly Host[]): Promise<Heal> {
  const reconnect = await cutOff(bed, ...hosts)
  await Promise.all(hosts.map((host) => host.freeze()))
  const boots = await Promise.all(hosts.map((host) => host.kill()))
  return async () => {
    await reconnect()
    await Promise.all(boots.map((boot) => boot()))
  }
}

/** Healing starts the service again on each host. */
export async function killOn(hosts: readonly Host[], service: string): Promise<Heal> {
  const starts = await Promise.all(hosts.map((host) => host.kill(service)))
  return async () => void (await Promise.all(starts.map((start) => start())))
}
