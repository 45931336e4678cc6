/** Parses a client's settings: Java's properties with JAAS, librdkafka's, and commands of kcat and Kafka's tools. */
import { english, t, type Text } from '#core/base'
import {
  matchGroups,
  parseShellCommands,
  settingsFromInvocation,
  settingsFromVariables,
  sliceSource,
  sourceTextAt,
  syntheticText,
  UNEXPANDED,
  type CliTool,
  type ParsedSetting,
  type SourceText,
} from '../../attach/shell-parser'
import { MECHANISM_OPTION } from './identity'

const SCRIPTS =
  'acls broker-api-versions cluster configs console-consumer console-producer consumer-groups features get-offsets leader-election log-dirs metadata-quorum reassign-partitions topics'
const all = (names: string, setting: string): Record<string, string> =>
  Object.fromEntries(names.split(' ').map((name) => [name, setting]))

const TOOL: CliTool = {
  programs: [
    'kcat',
    'kafkacat',
    ...SCRIPTS.split(' ').flatMap((name) => ['', '.sh', '.bat'].map((extension) => `kafka-${name}${extension}`)),
  ],
  flags: {
    ...all('-b --bootstrap-server --broker-list', 'address'),
    ...all('-X --command-property --consumer-property --producer-property', 'property'),
    ...all('-F --command-config --consumer.config --producer.config', 'file'),
  },
  variables: {
    ...all('KAFKA_BOOTSTRAP_SERVERS KAFKA_BROKERS', 'address'),
    ...Object.fromEntries(
      ['security.protocol', 'sasl.mechanism', 'sasl.username', 'sasl.password', 'ssl.ca.location'].map((key) => [
        `KAFKA_${key.toUpperCase().replaceAll('.', '_')}`,
        key,
      ]),
    ),
  },
}

const KEY = String.raw`(?:bootstrap|metadata|security|sasl|ssl|enable|basic)[.-][\w.-]+`
/** With the prefixes of Spring and Connect. A backslash continues the line. */
const PROPERTY = new RegExp(
  String.raw`^[ \t]*(?:spring\.kafka\.)?(?:(?:admin|consumer|producer)\.)?(?:properties\.)?(${KEY})[ \t]*[=: ][ \t]*((?:\\\r?\n|\\.|.)*)`,
  'm',
)
/** In a map of Python, Go or JSON. */
const ENTRY = new RegExp(String.raw`["'](${KEY})["']\s*(?::|=>)\s*("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|[^\s,}]+)`)
const COMMENT = /^[ \t]*(?:[#!]|\/\/).*/gm
const OWN_KEY = /^(address|bootstrap\.servers|metadata\.broker\.list|security\.protocol|sasl\..*)$/
const SECRET_PROPERTY = /(?:password|secret|key\.pem|keystore\.key|user\.info)(?:[ \t]*=|:|[ \t])[ \t]*((?:\\\r?\n|.)+)/
const JAAS_OPTION =
  /\b(username|password|user_[\w.-]+|clientSecret)\s*=\s*("(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^\s;]+)/
const PLACEHOLDER = /^(\$\{.*\}|\{\{.*\}\}|<[\w -]+>)$/

const unescaped = (text: string): string =>
  text.replace(/\\(?:\r?\n[ \t]*|u([\da-f]{4})|(.))/gi, (_, code?: string, character: string = '') =>
    code ? String.fromCharCode(Number.parseInt(code, 16)) : character,
  )
const isQuoted = (text: string): boolean => /^(["']).*\1$/s.test(text)
const unquoted = (text: string): string => (isQuoted(text) ? unescaped(text.slice(1, -1)) : text)

function propertiesIn(text: string, fromShell: readonly ParsedSetting[]): Map<string, string> {
  const source = syntheticText(text)
  const inFile = matchGroups(source, PROPERTY).map(([key, value]): [string, string] => {
    const [name, raw] = [key?.text.replaceAll('-', '.') ?? '', value?.text.trim() ?? '']
    // Only librdkafka has these two, and it knows no escapes.
    return [name, isQuoted(raw) ? unquoted(raw) : /^sasl\.(username|password)$/.test(name) ? raw : unescaped(raw)]
  })
  const inCode = [...text.matchAll(new RegExp(ENTRY, 'g'))].map(([, key = '', value = '']): [string, string] => [
    key,
    isQuoted(value) || /^(true|false)$/i.test(value) ? unquoted(value) : UNEXPANDED,
  ])
  const given = fromShell.map(([name, value]): [string, string] => {
    const [key = '', rest = ''] = name === 'property' ? value.text.split(/=(.*)/s) : [name, value.text]
    return [key, rest]
  })
  return new Map([...inFile, ...inCode, ...given])
}

/** Also those in comments, and those that Quorate has no use for. */
function secretsIn(text: string, fromShell: readonly ParsedSetting[]): SourceText[] {
  const source = sourceTextAt(text)
  const inner = (value: SourceText): SourceText => (isQuoted(value.text) ? sliceSource(value, 1, -1) : value)
  const valuesOf = (pattern: RegExp, names: RegExp): SourceText[] =>
    matchGroups(source, pattern).flatMap(([name, value]) => (value && names.test(name?.text ?? '') ? inner(value) : []))
  return [
    ...matchGroups(source, new RegExp(String.raw`^[ \t#!]*[\w.-]+[.-]${SECRET_PROPERTY.source}`, 'm')).flat(),
    ...valuesOf(JAAS_OPTION, /^(?!username)/),
    ...valuesOf(ENTRY, /(password|secret|key\.pem|keystore\.key|user\.info|jaas\.config)$/),
    // Escaped as by java.util.Properties, or within a string.
    ...matchGroups(source, /\bpassword(?:\\=|=(?=\\))(.*)/).flat(),
    ...fromShell.flatMap(([name, value]) =>
      name === 'sasl.password' ? value : name === 'property' ? matchGroups(value, SECRET_PROPERTY).flat() : [],
    ),
  ]
}

type Values = Readonly<Record<string, Text | undefined | false>>

function tlsOf(properties: ReadonlyMap<string, string>): Values {
  const [trustStore, keyStore] = ['truststore', 'keystore'].map((store) => {
    const file =
      properties.get(`ssl.${store}.location`) ?? properties.get(`ssl.${store.replace('store', '.$&')}.location`)
    return file ? { file, isPem: /^pem$|\.(pem|crt)$/i.test(properties.get(`ssl.${store}.type`) ?? file) } : undefined
  })
  if (trustStore?.isPem === false)
    return {
      invalid: t`Quorate reads PEM files, not JKS or PKCS #12 trust stores. Run "keytool -list -rfc -keystore FILE > ca.pem", and replace ssl.truststore.location with ssl.ca.location=/path/to/ca.pem.`,
    }
  if (keyStore?.isPem === false)
    return {
      invalid: t`Quorate reads PEM files, not JKS or PKCS #12 key stores. Run "keytool -importkeystore -srckeystore FILE -destkeystore client.p12" and "openssl pkcs12 -in client.p12 -nodes -out client.pem", and set ssl.keystore.type=PEM and ssl.keystore.location=/path/to/client.pem.`,
    }
  if ([...properties.keys()].some((key) => /^ssl\.(\w+\.pem|truststore\.certificates|keystore\.key)$/.test(key)))
    return {
      invalid: t`Quorate reads certificates and keys from files. Save them to files, and specify the paths in ssl.ca.location, ssl.certificate.location and ssl.key.location.`,
    }
  const identification = 'ssl.endpoint.identification.algorithm'
  return {
    tls: 'true',
    insecure: /^false$/i.test(properties.get('enable.ssl.certificate.verification') ?? '') && 'true',
    ca: properties.get('ssl.ca.location')?.replace(/^probe$/, '') ?? trustStore?.file,
    certificate: properties.get('ssl.certificate.location') ?? keyStore?.file,
    key: properties.get('ssl.key.location') ?? keyStore?.file,
    ignored: /^(none)?$/.test(properties.get(identification) ?? 'https') && identification,
  }
}

function loginOf(properties: ReadonlyMap<string, string>, jaas: string): Values {
  const module = /(\w+)LoginModule/.exec(jaas)?.[1]
  const mechanism =
    properties.get('sasl.mechanism') ?? properties.get('sasl.mechanisms') ?? (module === 'Plain' ? 'PLAIN' : undefined)
  if (!/^(plain|scram(-sha-(256|512))?)$/i.test(mechanism ?? module ?? 'PLAIN'))
    return {
      invalid: t`Quorate does not support this SASL mechanism. Use a listener with SCRAM-SHA-512, SCRAM-SHA-256, PLAIN or client certificates.`,
    }
  const options = new Map(
    [...jaas.matchAll(new RegExp(JAAS_OPTION, 'g'))].map(([, name, value = '']) => [name, unquoted(value)]),
  )
  return {
    [MECHANISM_OPTION]: mechanism?.toUpperCase(),
    user: properties.get('sasl.username') ?? options.get('username'),
    password: properties.get('sasl.password') ?? options.get('password'),
  }
}

export function readClientSettings(pasted: string): ParsedSetting[] | null {
  const commands = /kafka|kcat/i.test(pasted) ? parseShellCommands(pasted) : []
  const fromShell = [
    ...settingsFromVariables(TOOL, commands),
    ...(settingsFromInvocation(TOOL, commands, pasted) ?? []),
  ]
  const text = pasted.replace(COMMENT, '')
  const properties = propertiesIn(text, fromShell)
  const jaas = properties.get('sasl.jaas.config') ?? /\bKafkaClient\s*\{[^]*?;\s*\}/.exec(text)?.[0] ?? ''
  if (jaas === '' && ![...properties.keys()].some((key) => OWN_KEY.test(key))) return null
  const servers = ['address', 'bootstrap.servers', 'metadata.broker.list']
    .map((key) => properties.get(key))
    .find(Boolean)
  const protocol = (properties.get('security.protocol') ?? /^((?:SASL_)?SSL):/i.exec(servers ?? '')?.[1])?.toUpperCase()
  const hasTls = protocol?.endsWith('SSL') ?? [...properties.keys()].some((key) => /^ssl\..*location$/.test(key))
  const parts: Values[] = [
    {
      host: servers?.replace(/\b\w+:\/\//g, ''),
      invalid:
        !/^(SASL_)?(PLAINTEXT|SSL)$/.test(protocol ?? 'SSL') &&
        t`Set security.protocol to PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.`,
      // The file is not read, but may have been pasted too.
      ignored: protocol === undefined && properties.get('file'),
    },
    { ignored: properties.get('ignored'), invalid: properties.get('invalid') },
    hasTls ? tlsOf(properties) : {},
    protocol?.startsWith('SASL') === false ? {} : loginOf(properties, jaas),
  ]
  return [
    ...parts
      .flatMap((each) => Object.entries(each))
      .flatMap(([name, value]): ParsedSetting[] =>
        value ? [[name, syntheticText(PLACEHOLDER.test(english(value)) ? UNEXPANDED : value)]] : [],
      ),
    ...secretsIn(pasted, fromShell).flatMap((each): ParsedSetting[] =>
      each.text.includes(UNEXPANDED) ? [] : [['secret', each]],
    ),
  ]
}
