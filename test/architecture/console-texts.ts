/** Extracts the English sentences that the console can send to the window, as xgettext does. */
import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import ts from 'typescript'

const ROOT = path.join(import.meta.dirname, '../../src')
const SOURCES = [
  'main/config/{fields,issue-message,keys,placeholders}.ts',
  'main/{console,desktop,kubernetes,listening,outgoing,remote,ssh,text-file,serve/auth}/**/*.ts',
  '{contract,wire,managed/runtime/{agent,wal,disk,client}}/**/*.ts',
  'core/base/{durations,text,times}.ts',
  'core/observation/slots.ts',
  'managed/core/shards/{table-changes,placement}.ts',
  'renderer/src/bridge/*.ts',
]
/** Tests, catalogues that have a translation, the help of metrics, a script, and what needs a stopped console. */
const UNSHOWN_FILE =
  /\.test\.ts$|testing|fixture|messages\.ts$|zh-CN|(metrics|families|describe|description|logs.(awk|host-script)|steering.script|archive.restore)\.ts$/
/** SQL, shell and regular expressions. */
const CODE = /^\s*(SELECT|DELETE|UPDATE|INSERT|WITH|CREATE|AND|FROM|WHERE) |[=>] \?|LIKE \?|\(\?:|\$\(|(signal|-w) \.$/
/** Their texts go to the log, the reference, or a programmer. */
const UNSHOWN_CALL =
  /(^|\.)(withoutOperation|optional|required|description|debug|info|warn|error|log|assert|invariant|present|gauge|counter|RangeError|TypeError)$/
const UNSHOWN_KEY = /^(en|help|summary|description|about|doc)$/
const CHINESE = /\p{Script=Han}/u
/** Their texts need not be whole sentences. */
const PHRASE_CALL = /(^|\.)(fail|refine|regex|min|max)$/
const PHRASE_KEY = /^(message|error|reason|hint|problem)$/
const SLOT = '¤'
/** A computed sentence before or after this one, or the path of a field. */
const NEIGHBOUR = /^(¤+ ?|(¤|[a-z]+): )(?=[A-Z][a-z ])|(?<=\.)¤+$/g
/** It would also match an engine's own text. */
const TOO_GENERAL = '{0} is {1}.'

const sentencesOf = (text: string): string[] =>
  CODE.test(text)
    ? []
    : text
        .trim()
        .split(/(?<=\S[.?]) +|\n/)
        .map((each) => each.replace(NEIGHBOUR, ''))
const combine = (heads: string[], tails: string[]): string[] =>
  heads.flatMap((head) => tails.map((tail) => head + tail))

/** Returns a text for each branch of an expression, with `SLOT` for what is computed. */
function variantsOf(node: ts.Node): string[] {
  if (ts.isStringLiteralLike(node)) return [node.text]
  if (ts.isParenthesizedExpression(node)) return variantsOf(node.expression)
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse].flatMap(variantsOf)
  if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken)
    return combine(variantsOf(node.left), variantsOf(node.right))
  if (!ts.isTemplateExpression(node)) return [SLOT]
  return node.templateSpans.reduce(
    (heads, { expression, literal }) => combine(combine(heads, variantsOf(expression)), [literal.text]),
    [node.head.text],
  )
}

function isUnshown(node: ts.Node): boolean {
  if (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node)) return UNSHOWN_KEY.test(node.name.getText())
  const isCall = ts.isCallExpression(node) || ts.isNewExpression(node)
  const parts = isCall ? node.arguments : ts.isArrayLiteralExpression(node) ? node.elements : []
  // A text with its translation beside it.
  return parts?.some((part) => CHINESE.test(variantsOf(part).join(''))) === true
}

function isPhrase({ parent }: ts.Node): boolean {
  if (ts.isConditionalExpression(parent)) return isPhrase(parent)
  if (ts.isPropertyAssignment(parent)) return PHRASE_KEY.test(parent.name.getText())
  return ts.isCallExpression(parent) && PHRASE_CALL.test(parent.expression.getText())
}

export interface ConsoleTexts {
  /** The file of each sentence that needs a translation. Placeholders are `{0}`, `{1}` and so on. */
  readonly required: Map<string, string>
  /** Every other text: it may be a part of a sentence. */
  readonly optional: Map<string, string>
}

export function extractConsoleTexts(): ConsoleTexts {
  const texts: ConsoleTexts = { required: new Map(), optional: new Map() }
  for (const file of globSync(SOURCES, { cwd: ROOT }).sort()) {
    if (UNSHOWN_FILE.test(file)) continue
    const visit = (node: ts.Node): void => {
      if (isUnshown(node)) return
      if (ts.isCallExpression(node) || ts.isNewExpression(node))
        if (UNSHOWN_CALL.test(node.expression.getText())) return visit(node.expression)
      const isSum = ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken
      const isPart = ts.isBinaryExpression(node.parent) && node.parent.operatorToken.kind === ts.SyntaxKind.PlusToken
      if (!isPart && (isSum || ts.isStringLiteralLike(node) || ts.isTemplateExpression(node)))
        for (const sentence of variantsOf(node).flatMap(sentencesOf)) {
          if (CHINESE.test(sentence) || !/[a-z]{2}/.test(sentence)) continue
          let slots = 0
          const key = sentence.replace(/¤+/g, () => `{${slots++}}`)
          const isSentence = /^[\w{"].* .*[.?]$|^[A-Z][a-z]+ .*: /.test(key) || (key.includes(' ') && isPhrase(node))
          texts[isSentence && key !== TOO_GENERAL ? 'required' : 'optional'].set(key, file)
        }
      ts.forEachChild(node, visit)
    }
    const source = readFileSync(path.join(ROOT, file), 'utf8')
    ts.forEachChild(ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true), visit)
  }
  return texts
}
