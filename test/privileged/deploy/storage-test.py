"""A user's test, for: monclave run --rgw --pool images:rbd -- python3 storage-test.py"""
import os
import boto3
import rados
import rbd

with rados.Rados(conffile='') as cluster, rados.Rados(conffile='') as second:
    with cluster.open_ioctx('images') as pool, second.open_ioctx('images') as again:
        assert pool.application_list() == ['rbd']
        pool.write_full('object', b'RADOS')
        rbd.RBD().create(pool, 'disk', 1 << 20)
        with rbd.Image(pool, 'disk') as image:
            image.write(b'RBD', 0)
            print(again.read('object').decode(), image.read(0, 3).decode())
    cluster.delete_pool('images')
    assert 'images' not in cluster.list_pools()

# Debian 12's boto3 does not read this variable itself.
s3 = boto3.client('s3', endpoint_url=os.environ['AWS_ENDPOINT_URL'])
s3.create_bucket(Bucket='bucket')
s3.put_object(Bucket='bucket', Key='key', Body=b'S3')
print(s3.get_object(Bucket='bucket', Key='key')['Body'].read().decode())
