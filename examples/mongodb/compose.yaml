# A MongoDB replica set of three, and a client that initiates it and then inserts a document each second.
# For trying Quorate on your own machine only: there is no access control.
name: mongodb-demo

x-mongo: &mongo # MongoDB 8 does not start on some Linux kernels from 6.19 on.
  image: &image mongo:7.0.40-jammy
  command: mongod --replSet demo --bind_ip_all --wiredTigerCacheSizeGB 0.25 --oplogSize 128

services:
  mongo1:
    <<: *mongo
    ports: ['127.0.0.1:27021:27017']
    volumes: ['mongo1:/data/db']
  mongo2:
    <<: *mongo
    ports: ['127.0.0.1:27022:27017']
    volumes: ['mongo2:/data/db']
  mongo3:
    <<: *mongo
    ports: ['127.0.0.1:27023:27017']
    volumes: ['mongo3:/data/db']

  writer:
    image: *image
    depends_on: [mongo1, mongo2, mongo3]
    # It fails until all members listen.
    restart: on-failure
    stop_signal: SIGKILL
    command:
      - mongosh
      - --nodb
      - --quiet
      - --eval
      - |
        disableTelemetry()
        const hosts = ['mongo1:27017', 'mongo2:27017', 'mongo3:27017']
        const first = connect('mongodb://mongo1:27017/admin?directConnection=true')
        if (!first.hello().setName)
          first.adminCommand({ replSetInitiate: { _id: 'demo', members: hosts.map((host, _id) => ({ _id, host })) } })
        first.getMongo().close()

        const demo = connect('mongodb://' + hosts.join() + '/demo?replicaSet=demo&w=majority')
        while (true) {
          try {
            print('wrote ' + demo.orders.insertOne({}).insertedId)
          } catch (error) {
            print(error.message)
          }
          sleep(1000)
        }

volumes:
  mongo1:
  mongo2:
  mongo3:
