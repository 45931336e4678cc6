import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { containerOf } from '#main/docker/container.fixture'
import { loadEngineParsers } from '../attach/parse-input'
import { ENGINES } from '../driver-table'
import { candidatesIn, CONTENTS_SCRIPT } from './candidates'

const parsers = await loadEngineParsers(ENGINES)

const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0')
const contentsOf = (ports: number[], lines: Record<string, string>): string =>
  [
    ...ports.map((port) => `0: 00000000:${hex(port)} \n`),
    ...Object.entries(lines).map(([name, line]) => `\x1e${name}\x1e${line.replaceAll(' ', '\0')}`),
  ].join('')

function serversIn(service: string, image: string, command: string, variables = {}, contents = ''): string {
  const environment = new Map<string, string>(Object.entries(variables))
  return candidatesIn(containerOf(service, { image, environment, command: command.split(' ') }), contents, parsers)
    .flatMap(({ isServer, parser, ports }) => (isServer ? `${parser.engine.id}:${ports[0]}` : []))
    .join()
}

test.each([
  ['db', 'postgres:17-alpine', 'docker-entrypoint.sh postgres -p 5433', 'postgres:5433'],
  ['db', 'docker.io/bitnami/postgresql:17', '/opt/bitnami/scripts/postgresql/run.sh', 'postgres:5432'],
  ['watcher', 'bitnami/redis-sentinel', '/opt/bitnami/scripts/redis-sentinel/run.sh', 'redis:26379'],
  ['store', 'quay.io/coreos/etcd:v3.6.0', '/usr/local/bin/etcd --listen-client-urls http://0.0.0.0:4001', 'etcd:4001'],
  ['etcd1', 'patroni', '/bin/sh /entrypoint.sh etcd --name etcd1', 'etcd:2379'],
  ['patroni1', 'patroni', '/bin/sh /entrypoint.sh', 'patroni:8008'],
  ['haproxy', 'patroni', '/bin/sh /entrypoint.sh haproxy', ''],
  ['rs', 'mongo:8', 'docker-entrypoint.sh mongosh --host mongo1', ''],
  ['load', 'postgres', 'docker-entrypoint.sh psql -U postgres', ''],
  ['metrics', 'oliver006/redis_exporter', '/redis_exporter', ''],
])('without its processes, %s of %s is told by its command and image', (service, image, command, expected) => {
  expect(serversIn(service, image, command)).toBe(expected)
})

test('a managed server is no cluster of its own', () => {
  const contents = contentsOf([], { python3: 'python3 /patroni.py postgres0.yml', postgres: 'postgres -D data' })
  expect(serversIn('db', 'custom', 'init', {}, contents)).toBe('patroni:8008')
})

test('an interpreter without a command line is greeted, before the server that it may manage', () => {
  const contents = contentsOf([5432, 8008], { python3: '', postgres: '' })
  expect(candidatesIn(containerOf('db', { command: ['/launch.sh'] }), contents, parsers)).toMatchObject([
    {
      parser: { engine: { id: 'patroni' } },
      isServer: false,
      ports: [8008, 5432],
      managed: { parser: { engine: { id: 'postgres' } }, isServer: true },
    },
  ])
})

test.each([
  ['apache/kafka-native', 'main', 9092, 'kafka:9092'],
  ['custom', 'kafka.Kafka', 9092, 'kafka:9092'],
  ['patroni', 'haproxy', 8008, ''],
  ['postgres', 'socat', 5432, ''],
  ['custom', 'relay', 5432, ''],
])('in %s, the unknown program %s at port %i is greeted as "%s"', (image, program, port, expected) => {
  const container = containerOf('one', { image, command: ['/run'], exposedPorts: [port] })
  const found = candidatesIn(container, contentsOf([port], { [program]: program }), parsers)
  expect(found.map(({ parser, ports }) => `${parser.engine.id}:${ports[0]}`).join()).toBe(expected)
  expect(found.filter(({ isServer }) => isServer)).toEqual([])
})

test.runIf(process.platform === 'linux')('the script finds ports and processes with a shell alone', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const contents = execFileSync('/bin/sh', ['-c', CONTENTS_SCRIPT], { env: { PATH: '/none' }, encoding: 'utf8' })
  expect(contents).toContain(`:${hex(port)} `)
  expect(contents).toContain('\x1esh\x1e')
})

test('a broker is polled on its listener for containers, and a controller is not polled', () => {
  const broker = {
    KAFKA_CFG_LISTENERS: 'HOST://:9092,CONTROLLER://:9093,INSIDE://:19092',
    KAFKA_CFG_ADVERTISED_LISTENERS: 'HOST://localhost:29092,INSIDE://one:19092',
  }
  expect(serversIn('one', 'bitnami/kafka', 'run.sh', broker)).toBe('kafka:19092')
  expect(serversIn('two', 'apache/kafka', 'run', { KAFKA_LISTENERS: 'CONTROLLER://:9093' })).toBe('')
})
