import type { EngineDiscovery } from '../../attach/discovery'
import { sliceSource, syntheticText, type ParsedSetting } from '../../attach/shell-parser'

function expandSetting([name, value]: ParsedSetting): readonly ParsedSetting[] {
  const slash = value.text.indexOf('/')
  const [before, after] = [sliceSource(value, 0, slash), sliceSource(value, slash + 1)]
  if (name === 'certificateKeyFile')
    return [
      ['certificate', value],
      ['key', value],
    ]
  if (name === 'anyHostname') return [['ssl', syntheticText('verify-ca')]]
  if (value.text.includes('://')) return [[name === 'operand' || name === 'host' ? 'address' : name, value]]
  // --host SET/HOST,HOST
  if (name === 'host' && slash > 0)
    return [
      ['replica-set', before],
      ['host', after],
    ]
  if (name !== 'operand') return [[name, value]]
  // HOST/DATABASE, HOST or DATABASE
  if (slash < 0) return [[/[.:]/.test(value.text) ? 'host' : 'database', value]]
  return [
    ['host', before],
    ['database', after],
  ]
}

export const DISCOVERY: EngineDiscovery = {
  image: {
    logins: [
      {
        user: 'root',
        userVariables: ['MONGO_INITDB_ROOT_USERNAME', 'MONGODB_INITDB_ROOT_USERNAME', 'MONGODB_ROOT_USER'],
        passwords: [
          'MONGO_INITDB_ROOT_PASSWORD',
          'MONGODB_INITDB_ROOT_PASSWORD',
          'MONGODB_ROOT_PASSWORD',
          'MONGODB_INITIAL_PRIMARY_ROOT_PASSWORD',
        ],
      },
    ],
  },
  traces: {
    programs: ['mongod'],
    files: ['/etc/mongod.conf', '/etc/mongodb.conf'],
    port: /(?:^\s*port\s*[:=]\s*|--port[ =])(\d+)/,
    whileJoining: { clientPort: 27017, peerPorts: [] },
    layout: {
      units: /mongo/,
      dataMarker: 'WiredTiger.turtle',
      imageDataDir: '/data/db',
      dataFile: /^(.+)\/mongod\.lock$/,
      dataDir: /db[pP]ath[ =:]+["']?([^\s"']+)/,
      logFile: /(?:logpath[ =]+|^\s+path: *)["']?([^\s"']+)/,
    },
  },
  expandSetting,
  tool: {
    programs: ['mongosh', 'mongo'],
    operands: ['operand'],
    flags: {
      '--host': 'host',
      '--port': 'port',
      '-u': 'user',
      '--username': 'user',
      '-p': 'password',
      '--password': 'password',
      '--authenticationDatabase': 'auth-source',
      '--authenticationMechanism': 'auth-mechanism',
      '--tlsCAFile': 'ca',
      '--tlsCertificateKeyFile': 'certificateKeyFile',
      '--tlsCertificateKeyFilePassword': 'secret',
      '--apiVersion': 'unused',
      '--eval': 'unused',
      '-f': 'unused',
      '--file': 'unused',
    },
    promptingFlags: ['-p', '--password'],
    switches: {
      '--tls': 'tls',
      '--ssl': 'tls',
      '--tlsAllowInvalidCertificates': 'insecure',
      '--tlsAllowInvalidHostnames': 'anyHostname',
    },
    variables: {},
  },
}
