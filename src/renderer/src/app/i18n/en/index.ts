import { ENGLISH } from '../../../../../core/observe'
import { CONSOLE_SENTENCES } from '../../../../../contract/console-sentences'
import { ENGLISH_WORDS } from '../../../ui'
import alerting from './alerting'
import failures from './failures'
import hosts from './hosts'
import options from './options'
import pages from './pages'
import screens from './screens'
import shell from './shell'
import simulator from './simulator'

export default { ui: ENGLISH_WORDS, shell, ...screens, ...pages, ...alerting, ...options, ...hosts, ...simulator, failures, sentences: { ...ENGLISH, ...CONSOLE_SENTENCES } }
