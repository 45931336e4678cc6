/** One real cluster of each kind, for stories that are the same for all. */
import type { Target } from '#contract/engines'
import { EtcdTestCluster, etcdInstalled } from '../../support/etcd-cluster'
import { GaleraCluster, hasGalera } from './galera'
import { hasKafka, Kafka } from './kafka'
import { hasMariadb, MariadbCluster } from './mariadb'
import { hasNats, Nats } from './nats'
import { PatroniCluster, patroniInstalled } from './patroni'
import { NAMES, PostgresCluster, program } from './postgres'
import { hasRabbitMq, RabbitMq } from './rabbitmq'
import { RedisCluster } from './redis-cluster'
import { RedisSentinel } from './redis-sentinel'
import { redisInstalled } from './redis-servers'
import { installed } from './servers'
import { ZooKeeperCluster, zooKeeperInstalled } from './zookeeper'

interface RealCluster {
  target(): Target
  /** Kills a member. */
  breakOne(): Promise<void>
  close(): Promise<void>
}

async function startEtcd(): Promise<RealCluster> {
  const etcd = await EtcdTestCluster.start({ isCalm: true })
  return {
    target: () => ({ engine: 'etcd', endpoints: etcd.endpoints.slice(0, 1), tls: null, auth: null }),
    breakOne: () => etcd.kill('n3'),
    close: () => etcd.close(),
  }
}

/** Its primary does not tell on which ports the standbys listen, and from behind a tunnel nothing else does. */
async function startPostgres(): Promise<RealCluster> {
  const postgres = await PostgresCluster.start()
  return {
    target: () => ({ ...postgres.target(), endpoints: NAMES.map((name) => postgres.endpoint(name)) }),
    breakOne: () => postgres.breakOne(),
    close: () => postgres.close(),
  }
}

const kind = (name: string, members: number, isInstalled: () => boolean, start: () => Promise<RealCluster>) => ({
  name,
  members,
  isInstalled,
  start,
})

export const KINDS = [
  kind('etcd', 3, etcdInstalled, startEtcd),
  kind('postgres', 3, () => installed('postgresql', program('postgres')), startPostgres),
  kind('patroni', 3, patroniInstalled, () => PatroniCluster.start()),
  kind('redis-sentinel', 6, redisInstalled, () => RedisSentinel.start()),
  kind('redis-cluster', 6, redisInstalled, () => RedisCluster.start()),
  kind('rabbitmq', 3, hasRabbitMq, () => RabbitMq.start()),
  kind('zookeeper', 3, zooKeeperInstalled, () => ZooKeeperCluster.start()),
  kind('nats', 3, hasNats, () => Nats.start()),
  kind('kafka', 3, hasKafka, () => Kafka.start()),
  kind('mariadb', 3, hasMariadb, () => MariadbCluster.start()),
  kind('galera', 3, hasGalera, () => GaleraCluster.start()),
]
