/** A real Docker daemon on a host of a bed. It can change neither the machine's kernel settings nor its cgroups. */
import path from 'node:path'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { DOCKER_PACKAGES, unpackedRoot } from '#scripts/setup/unpacked.mjs'
import { until } from '#test/integration/support/until'
import { PROTECT_KERNEL } from '#test/nightly/platforms/support/isolation'
import { PATIENCE_MS } from '../database'
import { DATA, type Host } from '../host'
import { loadImages, restoreSharedLayer } from './images'

/** Each network takes a /24 of it, whose first address is the host's. */
export const CONTAINER_SUBNET = '172.28.0.0/16'
const CONFINE = `${PROTECT_KERNEL}
for folder in /var/lib /var/log /opt; do mount -t tmpfs tmpfs $folder; done
exec "$@"`

const inPackages = (...folders: string[]): string =>
  DOCKER_PACKAGES.flatMap((name) => folders.map((folder) => `${unpackedRoot(name)}/${folder}`)).join(':')

/** `docker` and `docker-compose` then work on that host, also over SSH. Its `/run` is its own. */
export async function startDaemon(host: Host, socket: string): Promise<void> {
  const dataRoot = path.join(path.dirname(socket), 'docker-data')
  const libraries = `usr/lib/${await host.run('uname -m')}-linux-gnu`
  const iptables = unpackedRoot('iptables')
  await restoreSharedLayer(dataRoot)
  await host.run(`mkdir /run/bin; cp ${import.meta.dirname}/runc /run/bin
    ln -s ${iptables}/usr/sbin/xtables-nft-multi /run/bin/iptables
    mount -t tmpfs -o mode=755 none /usr/local/sbin
    ln -s ${unpackedRoot('docker.io')}/usr/bin/docker ${currentPrograms('docker-compose')}/docker-compose /usr/local/sbin`)
  host.environment['PATH'] = '/usr/local/sbin:/usr/sbin:/usr/bin'
  host.write(
    'daemon.json',
    JSON.stringify({
      hosts: [`unix://${socket}`, 'unix:///run/docker.sock'],
      group: 'root',
      'data-root': dataRoot,
      'deprecated-key-path': `${DATA}/key.json`,
      'storage-driver': 'overlay2',
      'default-address-pools': [{ base: CONTAINER_SUBNET, size: 24 }],
      bridge: 'none',
      iptables: false,
      'ip-masq': false,
      dns: [host.address],
    }),
  )
  await host.serve('dns', [process.execPath, path.join(import.meta.dirname, 'no-names.mjs'), host.address])
  await host.serve('dockerd', [
    ...['unshare', '--mount', 'sh', '-ec', CONFINE, 'sh', 'env'],
    `PATH=/run/bin:${inPackages('usr/sbin', 'usr/bin')}:/usr/sbin:/usr/bin`,
    `LD_LIBRARY_PATH=${inPackages(libraries)}`,
    `XTABLES_LIBDIR=${iptables}/${libraries}/xtables`,
    ...['dockerd', '--config-file', `${DATA}/daemon.json`],
  ])
  await until('the Docker daemon', PATIENCE_MS, () => {
    if (!host.runs('dockerd')) throw new Error(`dockerd has ended:\n${host.log('dockerd')}`)
    return host.log('dockerd').includes(`API listen on ${socket}`)
  })
  await loadImages(host, dataRoot)
}
