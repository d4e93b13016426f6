//! Makes calls through tonic's balancer, which the crate etcd-client also uses.
//! `external.go` of the stall tool describes the protocol.

use bytes::{Buf, BufMut};
use std::{collections::HashMap, env, error::Error, fs, io, time::Duration};
use tokio::sync::mpsc;
use tokio_stream::{StreamExt, wrappers::ReceiverStream};
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};
use tonic::{Request, Status, client::Grpc};

type Result<T, E = Box<dyn Error + Send + Sync>> = std::result::Result<T, E>;

const DEADLINE: Duration = Duration::from_secs(5);

/// Passes messages on without parsing them.
struct Raw;

impl Codec for Raw {
    type Encode = Vec<u8>;
    type Decode = String;
    type Encoder = Raw;
    type Decoder = Raw;

    fn encoder(&mut self) -> Raw {
        Raw
    }

    fn decoder(&mut self) -> Raw {
        Raw
    }
}

impl Encoder for Raw {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, message: Vec<u8>, output: &mut EncodeBuf<'_>) -> Result<(), Status> {
        output.put_slice(&message);
        Ok(())
    }
}

impl Decoder for Raw {
    type Item = String;
    type Error = Status;

    fn decode(&mut self, input: &mut DecodeBuf<'_>) -> Result<Option<String>, Status> {
        Ok(Some(hex::encode(input.copy_to_bytes(input.remaining()))))
    }
}

async fn call(
    channel: Channel,
    [id, method, token]: &[String; 3],
    messages: mpsc::Receiver<Vec<u8>>,
) -> Result<()> {
    let is_put = method.ends_with("/Put");
    let limit = if is_put { 1 } else { usize::MAX };
    let mut request = Request::new(ReceiverStream::new(messages).take(limit));
    if !token.is_empty() {
        request.metadata_mut().insert("token", token.parse()?);
    }
    if is_put {
        request.set_timeout(DEADLINE);
    }
    let describe = |status: Status| format!("{:?} {:?}", status.code(), status.message());
    let mut client = Grpc::new(channel);
    client.ready().await?;
    let started = client.streaming(request, method.parse()?, Raw).await;
    let mut responses = started.map_err(describe)?.into_inner();
    while let Some(response) = responses.message().await.map_err(describe)? {
        println!("{id} {response}");
    }
    Ok(())
}

fn endpoint(url: String, ca_file: &str) -> Result<Endpoint> {
    let endpoint = Endpoint::from_shared(url)?;
    if ca_file.is_empty() {
        return Ok(endpoint);
    }
    let ca = Certificate::from_pem(fs::read(ca_file)?);
    Ok(endpoint.tls_config(ClientTlsConfig::new().ca_certificate(ca))?)
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let ca_file = env::args().nth(1).ok_or("expected CA_FILE URL...")?;
    let endpoints = env::args().skip(2).map(|url| endpoint(url, &ca_file));
    let channel = Channel::balance_list(endpoints.collect::<Result<Vec<_>>>()?.into_iter());
    tokio::task::spawn_blocking(move || {
        let mut calls = HashMap::new();
        for line in io::stdin().lines() {
            match line?.split(' ').collect::<Vec<_>>()[..] {
                [id, "open", method, token] => {
                    let (sender, messages) = mpsc::channel(16);
                    let (channel, words) = (channel.clone(), [id, method, token].map(String::from));
                    let task = tokio::spawn(async move {
                        match call(channel, &words, messages).await {
                            Ok(()) => println!("{} !OK", words[0]),
                            Err(error) => println!("{} !{error}", words[0]),
                        }
                    });
                    calls.insert(id.to_owned(), (sender, task));
                }
                [id, "send", message] => {
                    if let Some((sender, _)) = calls.get(id) {
                        // A call that has ended reports that itself.
                        let _ = sender.try_send(hex::decode(message)?);
                    }
                }
                [id, "cancel"] => calls.remove(id).ok_or("unknown call")?.1.abort(),
                _ => return Err("malformed input".into()),
            }
        }
        Ok(())
    })
    .await?
}
