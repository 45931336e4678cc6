/** Every engine that stores users' data. Where two share a server, one of them waits for its replicas. */
import { etcd } from '../engines/etcd'
import { consul, nomad, vault } from '../engines/hashicorp'
import { kafka } from '../engines/kafka'
import { mongodb } from '../engines/mongodb'
import { galera, mariadb, mysql, mysqlGroup } from '../engines/mysql'
import { nats } from '../engines/nats'
import { opensearch } from '../engines/opensearch'
import { patroni } from '../engines/patroni'
import { postgres } from '../engines/postgres'
import { rabbitmq } from '../engines/rabbitmq'
import { sentinel } from '../engines/sentinel'
import { zookeeper } from '../engines/zookeeper'
import type { Engine } from '../engine'

export interface Setup {
  readonly engine: Engine
  readonly settings?: readonly string[]
}

const SEMI_SYNC = ['master_enabled=ON', 'slave_enabled=ON', 'master_timeout=3600000', 'master_wait_no_slave=OFF']

/** By driver. */
const SETUPS: Readonly<Record<string, readonly Setup[]>> = {
  postgres: [{ engine: postgres, settings: [`synchronous_standby_names = 'ANY 1 (n2, n3)'`] }],
  patroni: [{ engine: patroni }],
  mariadb: [{ engine: mariadb, settings: SEMI_SYNC.map((setting) => `rpl_semi_sync_${setting}`) }, { engine: galera }],
  mysql: [{ engine: mysql }, { engine: mysqlGroup }],
  // A full disk shows only at the next checkpoint.
  mongodb: [{ engine: mongodb, settings: ['--syncdelay=5'] }],
  redis: [{ engine: sentinel }],
  etcd: [{ engine: etcd }],
  zookeeper: [{ engine: zookeeper }],
  nats: [{ engine: nats }],
  rabbitmq: [{ engine: rabbitmq }],
  opensearch: [{ engine: opensearch }],
  kafka: [{ engine: kafka }],
  vault: [{ engine: vault }],
  consul: [{ engine: consul }],
  nomad: [{ engine: nomad }],
}

/** Those of the drivers in `BED_DRIVERS`, which has commas, or else all. */
export const chosenSetups = (): Setup[] =>
  (process.env['BED_DRIVERS']?.split(',') ?? Object.keys(SETUPS)).flatMap((driver) => SETUPS[driver] ?? [])
