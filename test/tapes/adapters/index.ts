/** Connects each point of the console's seam to the recorder or the player. */
import { setInterceptor } from '#console/platform/seam'
import type { Deck } from '../deck'
import { grpc } from './grpc'
import { hostCommand, hostLogs, hostMetrics, hostScript } from './hosts'
import { http } from './http'
import { kafka } from './kafka'
import { kubeconfig, kubernetes } from './kubernetes'
import { mongodb } from './mongodb'
import { mysql } from './mysql'
import { nats } from './nats'
import { postgres } from './postgres'
import { receiver } from './receiver'
import { redis } from './redis'
import { zookeeper } from './zookeeper'

type Adapter = (deck: Deck, subject: never, real: () => never) => unknown

/** For a function of an address whose result is plain data. */
const resultOf =
  (name: string, unavailable: unknown): Adapter =>
  (deck, address: string, send) =>
    deck.exchange({ peer: `${name} ${address}`, request: '', send, unavailable: () => unavailable })

const ADAPTERS: Record<string, Adapter> = {
  grpc,
  http,
  kafka,
  kubeconfig,
  kubernetes,
  mongodb,
  mysql,
  nats,
  postgres,
  redis,
  zookeeper,
  receiver,
  // Another thread would run on real time.
  'history-worker': () => undefined,
  'host-command': hostCommand,
  'host-logs': hostLogs,
  'host-metrics': hostMetrics,
  'host-script': hostScript,
  'kafka-login': resultOf('login', false),
  // Tapes name their members' files in the host access settings.
  'member-files': () => Promise.resolve(null),
  'mongodb-login': resultOf('login', null),
  // On a tape, a silent member is never another engine.
  'other-engine': () => null,
  'peer-certificate': resultOf('certificate', null),
  'port-check': resultOf('port', 'silent'),
  // A replay may ask any member first, so each is read.
  'shared-read': () => undefined,
  'ssh-settings': resultOf('ssh-settings', { name: '', user: '', address: '', port: 0, via: [] }),
  'transport-test': resultOf('transport', { steps: [], connectionError: null, greeting: { kind: 'silent' } }),
}

export const connectDeck = (deck: Deck): void =>
  setInterceptor((point, subject, real) => ADAPTERS[point](deck, subject as never, real as () => never) as never)
