// A parser for the scripts of components that types them all in one program. typescript-eslint would build a new
// program for each, since a script is not the text of its file, and that takes ten times as long.
import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import ts from 'typescript'
import tseslint from 'typescript-eslint'
import vue from 'vue-eslint-parser'

/** Returns the script of a component, as the Vue parser hands it on. */
function scriptOf(filePath) {
  let script = ''
  const recorder = {
    parseForESLint(code, options) {
      script = code
      return tseslint.parser.parseForESLint(code, options)
    },
  }
  const parser = { ts: recorder, '<template>': tseslint.parser }
  vue.parseForESLint(readFileSync(filePath, 'utf8'), { filePath, parser, sourceType: 'module' })
  return script
}

function programOf(configFile, scripts) {
  const { config } = ts.readConfigFile(configFile, ts.sys.readFile)
  const { options, fileNames } = ts.parseJsonConfigFileContent(config, ts.sys, path.dirname(configFile))
  const host = ts.createCompilerHost(options, true)
  host.readFile = (file) => scripts.get(path.resolve(file)) ?? ts.sys.readFile(file)
  return ts.createProgram([...fileNames, ...scripts.keys()], { ...options, allowNonTsExtensions: true }, host)
}

/** A script that differs from its saved file, as in an editor, is typed in the usual way. */
export function scriptParser(configFile, pattern) {
  let scripts
  let program
  return {
    parseForESLint(code, options) {
      scripts ??= new Map(globSync(pattern).map((file) => [path.resolve(file), scriptOf(file)]))
      if (scripts.get(options.filePath) !== code)
        return tseslint.parser.parseForESLint(code, { ...options, project: configFile })
      program ??= programOf(configFile, scripts)
      return tseslint.parser.parseForESLint(code, { ...options, programs: [program] })
    },
  }
}
