import consoleSentences from './console-sentences'
import alerting from './alerting'
import failures from './failures'
import hosts from './hosts'
import options from './options'
import pages from './pages'
import screens from './screens'
import sentences from './sentences'
import shell from './shell'
import simulator from './simulator'
import ui from './ui'

export default { ui, shell, ...screens, ...pages, ...alerting, ...options, ...hosts, ...simulator, failures, sentences: { ...sentences, ...consoleSentences } }
