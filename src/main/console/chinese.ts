/** Importing this loads the Chinese of all that a console says. It stores and sends every language. */
import '#contract/chinese'
import { addCatalogues } from '#core/base'
import configFile from '#main/config/zh-CN.json' with { type: 'json' }
import containers from '#main/docker/zh-CN.json' with { type: 'json' }
import kubernetes from '#main/kubernetes/zh-CN.json' with { type: 'json' }
import ssh from '#main/ssh/zh-CN.json' with { type: 'json' }
import main from '#main/zh-CN.json' with { type: 'json' }
import core from '#managed/core/zh-CN.json' with { type: 'json' }
import runtime from '#managed/runtime/zh-CN.json' with { type: 'json' }
import service from './zh-CN.json' with { type: 'json' }
import access from './access/zh-CN.json' with { type: 'json' }
import alerting from './alerting/zh-CN.json' with { type: 'json' }
import archive from './archive/zh-CN.json' with { type: 'json' }
import clusterSpec from './cluster-spec/zh-CN.json' with { type: 'json' }
import clusters from './clusters/zh-CN.json' with { type: 'json' }
import diagnosis from './diagnosis/zh-CN.json' with { type: 'json' }
import engines from './engines/zh-CN.json' with { type: 'json' }
import foresight from './foresight/zh-CN.json' with { type: 'json' }
import functions from './functions/zh-CN.json' with { type: 'json' }
import hosts from './hosts/zh-CN.json' with { type: 'json' }
import maintenance from './maintenance/zh-CN.json' with { type: 'json' }
import managed from './managed/zh-CN.json' with { type: 'json' }
import operations from './operations/zh-CN.json' with { type: 'json' }
import platform from './platform/zh-CN.json' with { type: 'json' }
import readiness from './readiness/zh-CN.json' with { type: 'json' }
import recordings from './recordings/zh-CN.json' with { type: 'json' }
import setup from './setup/zh-CN.json' with { type: 'json' }
import sites from './sites/zh-CN.json' with { type: 'json' }
import traffic from './traffic/zh-CN.json' with { type: 'json' }
import consul from './engines/drivers/consul/zh-CN.json' with { type: 'json' }
import docker from './engines/drivers/docker/zh-CN.json' with { type: 'json' }
import etcd from './engines/drivers/etcd/zh-CN.json' with { type: 'json' }
import hashicorp from './engines/drivers/hashicorp/zh-CN.json' with { type: 'json' }
import k8s from './engines/drivers/k8s/zh-CN.json' with { type: 'json' }
import kafka from './engines/drivers/kafka/zh-CN.json' with { type: 'json' }
import mariadb from './engines/drivers/mariadb/zh-CN.json' with { type: 'json' }
import mongodb from './engines/drivers/mongodb/zh-CN.json' with { type: 'json' }
import mysqlFamily from './engines/drivers/mysql-family/zh-CN.json' with { type: 'json' }
import mysql from './engines/drivers/mysql/zh-CN.json' with { type: 'json' }
import nats from './engines/drivers/nats/zh-CN.json' with { type: 'json' }
import nomad from './engines/drivers/nomad/zh-CN.json' with { type: 'json' }
import opensearch from './engines/drivers/opensearch/zh-CN.json' with { type: 'json' }
import patroni from './engines/drivers/patroni/zh-CN.json' with { type: 'json' }
import postgres from './engines/drivers/postgres/zh-CN.json' with { type: 'json' }
import rabbitmq from './engines/drivers/rabbitmq/zh-CN.json' with { type: 'json' }
import redis from './engines/drivers/redis/zh-CN.json' with { type: 'json' }
import vault from './engines/drivers/vault/zh-CN.json' with { type: 'json' }
import zookeeper from './engines/drivers/zookeeper/zh-CN.json' with { type: 'json' }

addCatalogues(
  configFile,
  containers,
  kubernetes,
  ssh,
  main,
  core,
  runtime,
  service,
  access,
  alerting,
  archive,
  clusterSpec,
  clusters,
  diagnosis,
  engines,
  foresight,
  functions,
  hosts,
  maintenance,
  managed,
  operations,
  platform,
  readiness,
  recordings,
  setup,
  sites,
  traffic,
  consul,
  docker,
  etcd,
  hashicorp,
  k8s,
  kafka,
  mariadb,
  mongodb,
  mysqlFamily,
  mysql,
  nats,
  nomad,
  opensearch,
  patroni,
  postgres,
  rabbitmq,
  redis,
  vault,
  zookeeper,
)
