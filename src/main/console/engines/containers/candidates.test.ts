import { expect, test } from 'vitest'
import { containerOf } from '#main/docker/container.fixture'
import { loadEngineParsers } from '../attach/parse-input'
import { ENGINES } from '../driver-table'
import { candidatesIn } from './candidates'

const parsers = await loadEngineParsers(ENGINES)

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
  const contents = 'process python3 python3 /patroni.py postgres0.yml\nprocess postgres postgres -D data'
  expect(serversIn('db', 'custom', 'init', {}, contents)).toBe('patroni:8008')
})

test('a broker is polled on its listener for containers, and a controller is not polled', () => {
  const broker = {
    KAFKA_CFG_LISTENERS: 'HOST://:9092,CONTROLLER://:9093,INSIDE://:19092',
    KAFKA_CFG_ADVERTISED_LISTENERS: 'HOST://localhost:29092,INSIDE://one:19092',
  }
  expect(serversIn('one', 'bitnami/kafka', 'run.sh', broker)).toBe('kafka:19092')
  expect(serversIn('two', 'apache/kafka', 'run', { KAFKA_LISTENERS: 'CONTROLLER://:9093' })).toBe('')
})
