// npm run house: figures that keep the house small. Each has a limit; a place that breaks it is printed, and the exit
// code is 1.
import './setup/supported-node.mjs'
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { targetOf } from '../tools/specifiers.js'
import { inRoot } from './setup/places.mjs'

const isProduct = (file) => /\.(ts|vue)$/.test(file) && !/\.(test|fixture)\.ts$/.test(file)
const files = readdirSync(inRoot('src'), { recursive: true })
  .map((file) => `src/${file.split(path.sep).join('/')}`)
  .filter(isProduct)
  .sort()
const texts = new Map(files.map((file) => [file, readFileSync(inRoot(file), 'utf8')]))

const NAMES = "'(raft|paxos|pbft|sandbox|etcd)'"
const COMPARISON = new RegExp(`[!=]==? ?${NAMES}|${NAMES} ?[!=]==?|case ${NAMES}|includes\\(${NAMES}\\)`, 'g')

/** A protocol or engine may name itself in its own folder; the simulator aims faults at the protocol it runs. */
const isAtHome = (file, name) => file.startsWith('src/managed/sim/') || file.split('/').includes(name)

function matches(pattern, isCounted = () => true) {
  return files.flatMap((file) =>
    texts
      .get(file)
      .split('\n')
      .flatMap((line, at) =>
        Array.from(line.matchAll(pattern))
          .filter((match) => isCounted(file, match))
          .map(() => `${file}:${at + 1}  ${line.trim()}`),
      ),
  )
}

function importsOf(file) {
  const given = Array.from(texts.get(file).matchAll(/(?:from|import)\s*\(?\s*'([.#][^'?]*)'/g), ([, specifier]) =>
    targetOf(file, specifier),
  )
  return given.flatMap((target) => [target, `${target}.ts`, `${target}/index.ts`].find((each) => texts.has(each)) ?? [])
}

/** Tarjan's algorithm: groups of files that import each other, types included. */
function circles() {
  const [order, low, stack, found] = [new Map(), new Map(), [], []]
  const visit = (file) => {
    order.set(file, order.size)
    low.set(file, order.get(file))
    stack.push(file)
    for (const target of importsOf(file)) {
      if (!order.has(target)) visit(target)
      if (stack.includes(target)) low.set(file, Math.min(low.get(file), low.get(target)))
    }
    if (low.get(file) !== order.get(file)) return
    const group = stack.splice(stack.indexOf(file))
    if (group.length > 1) found.push(group.join(' · '))
  }
  for (const file of files) if (!order.has(file)) visit(file)
  return found
}

const isInDiagnosis = (file) => file.startsWith('src/main/console/diagnosis/')
/** Lines that were copied with a member's data are removed before its runs are followed. */
const followsRuns = (file) => /diagnosis\/(runs\/|causes\/copies\.ts)/.test(file)

/** From evidence to the next step. */
const PATH = /console\/(diagnosis\/(runs|causes|past|files)\/|alerting\/(incidents|catch-up|logged|log-files))/
const BRANCH = /\b(?:if|for|while) \(|\bcase |&&|\|\||\?\?|(?:^| )\? /gm

function sizeOfPath() {
  const code = files.filter((file) => PATH.test(file)).map((file) => texts.get(file))
  const sum = (count) => code.reduce((total, text) => total + count(text), 0)
  const withoutComments = (text) => text.replace(/\/\*[^]*?\*\/|^\s*\/\/.*/gm, '')
  const [lines, branches] = [
    sum((text) => text.split('\n').length - 1),
    sum((text) => withoutComments(text).match(BRANCH)?.length ?? 0),
  ]
  return `${code.length} files, ${lines} lines, ${branches} branches`
}

const held = [
  [
    'comparisons with the name of a protocol or engine',
    0,
    matches(COMPARISON, (file, [, ...names]) => !isAtHome(file, names.find(Boolean))),
  ],
  ['switches for planted bugs', 0, matches(/isPlanted|__PLANTED__/g)],
  ['implementations of Channel', 4, matches(/implements Channel\b|\): Channel (?:=>|\{)/g)],
  // The formatter wraps code, but not comments.
  ['comments wider than 120 columns', 0, matches(/^(?=.{121})\s*(\/\/|\/?\*|<!--)/g)],
  ['circles of imports', 0, circles()],
  [
    'tests for the line of a start outside diagnosis/runs',
    3,
    matches(/kind [!=]== '(starting|ready)'/g, (file) => isInDiagnosis(file) && !followsRuns(file)),
  ],
]
console.log(`  from evidence to the next step: ${sizeOfPath()}`)
for (const [figure, most, places] of held) {
  const isHeld = places.length <= most
  console.log(`${isHeld ? '✓' : '✗'} ${figure}: ${places.length}, at most ${most}`)
  if (isHeld) continue
  for (const place of places) console.log(`    ${place}`)
  process.exitCode = 1
}
