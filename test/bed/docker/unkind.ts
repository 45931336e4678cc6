/** The stacks at their least helpful: they require TLS, and their images have neither client tools nor `tr`. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:tls'
import { present } from '#core/base'
import { currentPrograms, OLDEST_ETCD } from '#scripts/setup/engines.mjs'
import { PASSWORD } from '../engine'
import { logInTo } from '../engines/postgres'
import { PGDATA } from './images'
import type { ComposeService, Stack } from './project'
import { mongodbStack, patroniStack, postgresStack, sentinelStack, sqlStack } from './stacks'

type Client = NonNullable<Stack['client']>

const SELF_SIGNED = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout -'
const ANY_CERTIFICATE = { rejectUnauthorized: false }
const ONLY_TLS = [
  'local all all trust',
  'hostssl all,replication all all scram-sha-256',
  'hostnossl all all all reject',
]
/** PostgreSQL takes only a key that others cannot read. */
const COPY_KEY = 'install -o postgres -m 600 /tls.pem /tmp/tls.pem'
const POSTGRES_SETTINGS = {
  ssl: 'on',
  ssl_cert_file: '/tmp/tls.pem',
  ssl_key_file: '/tmp/tls.pem',
  logging_collector: 'on',
  log_destination: 'csvlog',
  log_directory: '/var/lib/postgresql/diary',
  log_filename: 'day-%u.log',
}
/** Without a configuration file, a server would forget the logins of a setup. */
const WITH_FILE = 'touch redis.conf; exec docker-entrypoint.sh redis-server /data/redis.conf'
const POSTGRES_LOGIN = logInTo({ database: 'postgres', password: PASSWORD, ssl: ANY_CERTIFICATE })

const clientOf = (stack: Stack): Client => present(stack.client, 'the stack has a client')

const overTls =
  ({ logIn }: Client): Client['logIn'] =>
  async (socket, as) => {
    const secure = connect({ socket, ...ANY_CERTIFICATE }).on('error', () => undefined)
    await once(secure, 'secureConnect')
    return logIn(secure, as)
  }

/** Each service gets the tag `bare`, and a self-signed certificate with its key in /tls.pem. */
function unkind(
  stack: Stack,
  logIn: Client['logIn'],
  edit: (service: ComposeService, name: string) => Partial<ComposeService>,
  files: Stack['files'] = {},
): Stack {
  const pem = execFileSync('openssl', SELF_SIGNED.split(' '), { encoding: 'utf8', stdio: 'pipe' })
  const services = Object.entries(stack.services).map(([name, service]) => {
    const edited = { ...service, image: `${service.image}:bare`, ...edit(service, name) }
    return [name, { ...edited, volumes: [...(edited.volumes ?? []), './tls.pem:/tls.pem:ro'] }]
  })
  return {
    ...stack,
    services: Object.fromEntries(services),
    files: { ...stack.files, 'tls.pem': pem, ...files },
    client: { ...clientOf(stack), logIn },
  }
}

export function unkindPostgres(): Stack {
  const settings = Object.entries(POSTGRES_SETTINGS).map(([name, value]) => `${name} = '${value}'`)
  const script = `echo "${ONLY_TLS.join('\n')}" >"$PGDATA/pg_hba.conf"
echo "${settings.join('\n')}" >>"$PGDATA/postgresql.conf"\n`
  const edit = ({ command = [] }: ComposeService) => {
    const start = command[0] === 'bash' ? command[2] : `exec docker-entrypoint.sh ${command.join(' ')}`
    return { command: ['bash', '-c', `${COPY_KEY}\n${start}`] }
  }
  return unkind(postgresStack(), POSTGRES_LOGIN, edit, { 'replication.sh': script })
}

/** As in Spilo, the command names neither Patroni nor its configuration. Its store is etcd 3.3. */
export function unkindPatroni(): Stack {
  const stack = patroniStack({ published: 'all' })
  const configuration = JSON.parse(String(stack.files?.['patroni.yml']))
  Object.assign(configuration.postgresql.parameters, POSTGRES_SETTINGS)
  configuration.postgresql.pg_hba = ONLY_TLS
  const etcd = readFileSync(`${present(currentPrograms('etcd', OLDEST_ETCD), 'it is installed')}/etcd`)
  const launch = `${COPY_KEY}
export PATRONI_SUPERUSER_PASSWORD=$PGPASSWORD_SUPERUSER
exec patroni /etc/patroni.yml\n`
  const edit = ({ image, environment = {}, volumes = [] }: ComposeService): Partial<ComposeService> => {
    if (image === 'etcd') return { volumes: [...volumes, './etcd:/usr/local/sbin/etcd:ro'] }
    const { PATRONI_SUPERUSER_PASSWORD: _renamed, ...others } = environment
    return {
      command: ['sh', '/launch'],
      environment: { ...others, PGPASSWORD_SUPERUSER: PASSWORD, PGDATA: `${PGDATA}/pg` },
      volumes: [...volumes, './launch:/launch:ro'],
    }
  }
  return unkind(stack, POSTGRES_LOGIN, edit, { etcd, launch, 'patroni.yml': JSON.stringify(configuration) })
}

/** The servers require TLS once they replicate, so the stack's client can log in only until then. */
export function unkindSql(image: 'mariadb' | 'mysql'): Stack {
  const stack = sqlStack(image)
  const useTls = {
    mariadb: 'STOP SLAVE; CHANGE MASTER TO MASTER_SSL = 1; START SLAVE',
    mysql: 'STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_SSL = 1; START REPLICA',
  }[image]
  const certificate = ['--ssl-cert=/tls.pem', '--ssl-key=/tls.pem']
  return {
    ...unkind(stack, clientOf(stack).logIn, ({ command = [] }) => ({ command: [...command, ...certificate] })),
    async untilReady(project) {
      await stack.untilReady(project)
      for (const name of stack.members.slice(1)) await project.query(name, useTls)
      for (const name of stack.members) await project.query(name, 'SET GLOBAL require_secure_transport = ON')
    },
  }
}

export function unkindSentinel(): Stack {
  const stack = sentinelStack()
  const tls = (port: number): string =>
    `--port 0 --tls-port ${port} --tls-cert-file /tls.pem --tls-key-file /tls.pem --tls-ca-cert-file /tls.pem --tls-auth-clients no --tls-replication yes`
  return unkind(stack, overTls(clientOf(stack)), ({ command = [] }, name) => ({
    command: name.startsWith('redis')
      ? ['sh', '-c', `${WITH_FILE} ${command.slice(1).join(' ')} ${tls(6379)}`]
      : command.with(2, `${command[2]} ${tls(26379)}`),
  }))
}

export function unkindMongodb(): Stack {
  const stack = mongodbStack()
  const tls =
    '--tlsMode requireTLS --tlsCertificateKeyFile /tls.pem --tlsCAFile /tls.pem --tlsAllowConnectionsWithoutCertificates --tlsAllowInvalidCertificates'
  return unkind(stack, overTls(clientOf(stack)), ({ command = [] }) => ({ command: [...command, ...tls.split(' ')] }))
}
