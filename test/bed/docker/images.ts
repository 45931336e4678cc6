/**
 * Stand-ins for the official images, with their names, users, volumes and ports. They share one large layer, which is
 * built once and kept in the cache as Docker stores it.
 */
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { cacheDirectory, inRoot } from '#scripts/setup/places.mjs'
import { unpackedRoot } from '#scripts/setup/unpacked.mjs'
import { ARCHITECTURE } from '#test/nightly/platforms/support/images'
import type { Host } from '../host'

/** In the order of the arguments of root.sh. */
export const IMAGE_ENGINES = ['etcd', 'patroni', 'mongodb', 'kafka', 'mysql-server', 'mysql-client']
export const PGDATA = '/var/lib/postgresql/data'

const ROOT_SCRIPT = path.join(import.meta.dirname, 'root.sh')
const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const COPY_STORE = `copy_store() {
  mkdir -p "$2"; cp -a "$1/image" "$2"; cp -al "$1/overlay2" "$2" 2>/dev/null || cp -a "$1/overlay2" "$2"
}`
/** Debian's build lacks Alpine's `flock`, which has no timeout. The stand-in for gosu needs the full `setpriv`. */
const ADD_BUSYBOX = `mkdir "$1"; cd "$1"; cp "$2" .
for name in $(./busybox --list | grep -vx -e busybox -e setpriv); do ln -s busybox "$name"; done
echo '#!/bin/sh\ncase $1 in -*w*) exit 1 ;; esac; exec /usr/bin/flock "$@"' >flock; chmod +x flock`

const TAGS = ['latest', 'next', 'alpine', 'bare']
const BARE_LACKS = [
  ...['tr', 'redis-cli', 'mariadb', 'mariadb-dump', 'mariadb-binlog'].map((each) => `/usr/bin/${each}`),
  ...['mysql', 'patronictl'].map((each) => `/usr/local/bin/${each}`),
]

const postgresMajor = (): string => readdirSync('/usr/lib/postgresql').at(-1) ?? ''
const postgresPrograms = (): string => `/usr/lib/postgresql/${postgresMajor()}/bin`
const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex')
const setOf = (...keys: string[]): object => Object.fromEntries(keys.map((key) => [key, {}]))
const engineFolders = (): string[] => IMAGE_ENGINES.map((name) => currentPrograms(name) ?? '')
const shell = (script: string, ...words: string[]): Promise<unknown> =>
  promisify(execFile)('sh', ['-ec', `${COPY_STORE}\n${script}`, 'sh', ...words])

function cachedStore(): string {
  const version = sha256(readFileSync(ROOT_SCRIPT, 'utf8') + engineFolders().join())
  return path.join(cacheDirectory(), `docker-layer-${version.slice(0, 12)}`)
}

function configurations(): Record<string, { Env?: string[]; [key: string]: unknown }> {
  const postgresEnv = [`${PATH}:${postgresPrograms()}`, 'LANG=C.UTF-8', `PG_MAJOR=${postgresMajor()}`]
  const Entrypoint = ['docker-entrypoint.sh']
  return {
    postgres: {
      Entrypoint,
      Cmd: ['postgres'],
      Env: [...postgresEnv, `PGDATA=${PGDATA}`],
      Volumes: setOf(PGDATA),
      ExposedPorts: setOf('5432/tcp'),
      StopSignal: 'SIGINT',
    },
    patroni: {
      Entrypoint: ['patroni-entrypoint.sh'],
      Cmd: ['patroni', '/etc/patroni.yml'],
      Env: postgresEnv,
      User: 'postgres',
    },
    redis: {
      Entrypoint,
      Cmd: ['redis-server'],
      WorkingDir: '/data',
      Volumes: setOf('/data'),
      ExposedPorts: setOf('6379/tcp'),
    },
    mongo: { Entrypoint, Cmd: ['mongod'], Volumes: setOf('/data/db'), ExposedPorts: setOf('27017/tcp') },
    mariadb: { Entrypoint, Cmd: ['mariadbd'], Volumes: setOf('/var/lib/mysql'), ExposedPorts: setOf('3306/tcp') },
    mysql: { Entrypoint, Cmd: ['mysqld'], Volumes: setOf('/var/lib/mysql'), ExposedPorts: setOf('3306/tcp') },
    etcd: { Cmd: ['/usr/local/bin/etcd'], ExposedPorts: setOf('2379/tcp', '2380/tcp') },
    'apache/kafka': {
      Cmd: ['kafka-entrypoint.sh'],
      Volumes: setOf('/var/lib/kafka/data'),
      ExposedPorts: setOf('9092/tcp'),
    },
  }
}

/** The programs of the shared layer that an image hides. The tag `bare` also has neither client tools nor `tr`. */
function lackedBy(name: string, tag: string): string[] {
  const clients = ['psql', 'pg_dump', 'pg_dumpall'].map((each) => `${postgresPrograms()}/${each}`)
  return [
    ...(name === 'patroni' ? [] : ['/usr/bin/python3']),
    ...(name === 'mariadb' ? [] : ['/usr/bin/mariadb-binlog', '/usr/bin/socat']),
    ...(tag === 'bare' ? [...clients, ...BARE_LACKS] : []),
    // Like etcd's own image, which is distroless.
    ...(name === 'etcd' && tag === 'bare' ? ['/usr/bin/sh', '/usr/bin/bash'] : []),
  ]
}

/** Packs a layer that deletes these files, unless it exists, and returns its name. */
async function packDeletions(folder: string, files: readonly string[]): Promise<string> {
  const name = `without-${sha256(files.join()).slice(0, 12)}`
  if (existsSync(`${folder}/${name}.tar`)) return `${name}.tar`
  mkdirSync(`${folder}/${name}`)
  for (const { dir, base } of files.map((file) => path.parse(file))) {
    mkdirSync(`${folder}/${name}${dir}`, { recursive: true, mode: 0o755 })
    writeFileSync(`${folder}/${name}${dir}/.wh.${base}`, '')
  }
  await shell('cd "$1"; tar -cf "$2.tar" -C "$2" .', folder, name)
  return `${name}.tar`
}

/** Call it before the daemon starts. */
export async function restoreSharedLayer(dataRoot: string): Promise<void> {
  if (existsSync(cachedStore())) await shell('copy_store "$1" "$2"', cachedStore(), dataRoot)
}

async function buildSharedLayer(host: Host, dataRoot: string): Promise<void> {
  const root = `${dataRoot}.root`
  await shell('sh "$@"', ROOT_SCRIPT, root, ...engineFolders())
  await host.run(`tar -cC ${root} . | docker import - shared; rm -rf ${root}`)
  await shell('copy_store "$1" "$2.$$"; mv -T "$2.$$" "$2" || rm -rf "$2.$$"', dataRoot, cachedStore())
}

/** Each image has the tag `latest`, and with another id the tag `next`. In `alpine`, BusyBox hides GNU's tools. */
export async function loadImages(host: Host, dataRoot: string): Promise<void> {
  if ((await host.run('docker images -q shared')) === '') await buildSharedLayer(host, dataRoot)
  const folder = `${dataRoot}.images`
  mkdirSync(folder)
  cpSync(path.join(import.meta.dirname, 'entrypoints'), `${folder}/top/usr/local/bin`, { recursive: true })
  cpSync(inRoot('test/recipes/kafka-log4j.properties'), `${folder}/top/opt/kafka/log4j.properties`)
  await shell(ADD_BUSYBOX, `${folder}/top/busybox`, `${unpackedRoot('busybox-static')}/bin/busybox`)
  // Docker does not read the archive of a layer that it has.
  await shell('cd "$1"; tar -cf top.tar -C top .; touch shared.tar', folder)
  const layers = [
    await host.run(`docker inspect -f '{{index .RootFS.Layers 0}}' shared`),
    `sha256:${sha256(readFileSync(`${folder}/top.tar`))}`,
  ]
  const manifest: object[] = []
  for (const [index, [name, config]] of Object.entries(configurations()).entries())
    for (const tag of TAGS) {
      const deletions = await packDeletions(folder, lackedBy(name, tag))
      const file = `${index}-${tag}.json`
      const Env = (config.Env ?? [PATH]).map((each) =>
        tag === 'alpine' ? each.replace(/^PATH=/, '$&/busybox:') : each,
      )
      const image = {
        architecture: ARCHITECTURE,
        os: 'linux',
        comment: tag,
        config: { ...config, Env },
        rootfs: { type: 'layers', diff_ids: [...layers, `sha256:${sha256(readFileSync(`${folder}/${deletions}`))}`] },
      }
      writeFileSync(path.join(folder, file), JSON.stringify(image))
      manifest.push({ Config: file, RepoTags: [`${name}:${tag}`], Layers: ['shared.tar', 'top.tar', deletions] })
    }
  writeFileSync(`${folder}/manifest.json`, JSON.stringify(manifest))
  await host.run(`cd ${folder}; tar -c *.json *.tar | docker load`)
}
